"""Catalogs with their own settings for S3, which Alluxio would ignore."""

from dataclasses import replace

from starburst_node import engines, paths, releases
from starburst_node.boot import s3_routes
from starburst_node.errors import NodeError
from starburst_node.node import Cluster
from starburst_node.preload import routes
from starburst_node.render import catalogs, properties
from starburst_node.system import files
from tests.test_presto import PRESTODB
from tests.world import COORDINATOR, PLACE, WORKER, OnNode

SETTINGS = replace(COORDINATOR, s3_endpoint="https://minio.example:9000")
CONTEXT = catalogs.Context(SETTINGS, releases.trino(483), PLACE, has_keys=True)
USUAL = catalogs.file(CONTEXT, "lake", ["connector.name=iceberg", "!s3"])
KMS = "s3.sse.type = KMS\n"
ROUTED = "s3.application-id=starburst-preload\n"


class OwnSettings(OnNode):
    def setUp(self):
        super().setUp()
        for name, path in [("TRINO", self.home), ("TRINO_ETC", self.home), ("S3_MAPPING", self.home / "s3.json")]:
            self.patch(f"starburst_node.paths.{name}", new=path)
        self.patch("starburst_node.system.files.write_as", side_effect=lambda _, path, text: files.write(path, text))
        files.write(paths.S3_MAPPING, catalogs.NO_MAPPING)
        self.patch("starburst_node.paths.PRELOADED", new=self.home / "folders")
        self.patch("pwd.getpwnam")

    def after_boot(self, text, engine=CONTEXT.engine, settings=SETTINGS):
        files.write(self.home / "catalog/lake.properties", text)
        s3_routes.configure(settings, Cluster(PLACE, engine, [], has_keys=True))
        return files.read(self.home / "catalog/lake.properties")

    def test_every_hive_catalog_of_presto_gets_the_safe_defaults(self):
        names = ("hive.parquet.use-column-names", "hive.ignore-table-bucketing")
        generated = catalogs.file(
            replace(CONTEXT, engine=PRESTODB), "lake", ["connector.name=hive", "hive.security=read-only"]
        )
        of_folder = "connector.name = hive-hadoop2 "
        for engine, text, expected in [
            (PRESTODB, generated, ["true", "true"]),
            (PRESTODB, of_folder, ["true", "true"]),
            (PRESTODB, f"{generated}{names[0]}=false\n", ["false", "true"]),
            (PRESTODB, f"{of_folder}\n{names[1]}: false\n", ["true", "false"]),
            (PRESTODB, "connector.name=iceberg\n", [None, None]),
            (engines.create("prestosql", 350), of_folder, ["true", None]),
            (releases.trino(435), of_folder, [None, None]),
        ]:
            config = properties.read(self.after_boot(text, engine))
            self.assertEqual([config.get(name) for name in names], expected, text)

    def test_trinos_workarounds_end_with_484_and_give_way_to_the_user(self):
        name = "iceberg.incremental-refresh-enabled"
        for release, text, expected in [
            (483, "connector.name=iceberg", "false"),
            (483, f"connector.name=iceberg\n{name} = true", "true"),
            (483, "connector.name=hive", None),
            (484, "connector.name=iceberg", None),
        ]:
            self.assertEqual(properties.read(self.after_boot(text, releases.trino(release))).get(name), expected)

    def test_catalog_with_own_s3_settings_bypasses_alluxio(self):
        for line in [KMS, "s3.aws-access-key=own\n", "s3.endpoint=https://own\n", "s3.canned-acl=PRIVATE\n"]:
            text = self.after_boot(USUAL + line)
            self.assertIn(line, text)
            self.assertNotIn("security-mapping", text)

    def test_the_clusters_settings_keep_the_route(self):
        regional = "s3.endpoint=https://s3.us-east-1.amazonaws.com\n"
        for text in [USUAL, USUAL.replace(":", "\\:"), USUAL + "s3.sse.type=none\n", USUAL + regional]:
            self.assertEqual(self.after_boot(text), text + ROUTED)

    def test_workers_of_the_mode_cluster_read_the_root_mount_through_alluxio(self):
        self.after_boot(USUAL, settings=replace(WORKER, mode="tiered"))
        self.assertEqual(files.read(paths.PRELOADED), "")
        self.after_boot(USUAL, settings=WORKER)
        self.assertEqual(files.read(paths.PRELOADED), "s3://bucket/alluxio/\n")
        files.write(paths.S3_MAPPING, "{}")
        self.after_boot(USUAL, settings=WORKER)
        self.assertEqual(files.read(paths.PRELOADED), "")

    def test_own_routes_to_alluxio_are_refused(self):
        own = f"{USUAL}s3.endpoint=http\\://localhost\\:39999/api/v1/s3\n"
        self.assertRaisesRegex(NodeError, "^lake.properties: .* alluxio-reads", self.after_boot, own)
        self.after_boot(f"{USUAL}# s3.endpoint={catalogs.CACHE}\n")
        files.write(paths.S3_MAPPING, f'{{"mappings": [{{"endpoint": "{catalogs.CACHE}"}}]}}')
        self.assertRaisesRegex(NodeError, "^s3.json: ", self.after_boot, USUAL)
        self.assertEqual(self.after_boot(own, settings=replace(SETTINGS, disabled_guards="alluxio-reads")), own)

    def test_a_custom_mapping_stays(self):
        own_file = USUAL + KMS + "s3.security-mapping.config-file=etc/own.json\n"
        self.assertEqual(self.after_boot(own_file), own_file)
        files.write(paths.S3_MAPPING, '{"mappings": [{"user": "ada", "iamRole": "narrow"}]}')
        self.assertEqual(self.after_boot(USUAL + KMS), USUAL + KMS)

    def test_only_default_s3_settings_read_preloaded_folders(self):
        tiered = replace(SETTINGS, mode="tiered")
        usual = catalogs.file(replace(CONTEXT, settings=tiered), "lake", ["connector.name=iceberg", "!s3"])

        def routed(text, release=483):
            return routes.of_catalog("lake", text, tiered, Cluster(PLACE, releases.trino(release), [], has_keys=True))

        files.write(paths.S3_MAPPING, catalogs.NO_MAPPING)
        preloading = routed(usual)
        self.assertEqual((preloading, routed(preloading)), (usual + ROUTED,) * 2)
        for line in [KMS, "s3.security-mapping.config-file=own.json\n", "s3.application-id=own\n"]:
            self.assertNotIn("starburst-preload", routed(usual + line))
        self.assertNotIn("starburst-preload", routed(preloading + KMS) + routed(usual, 467))
        files.write(paths.S3_MAPPING, "{}")
        self.assertEqual(routed(preloading), usual)

    def test_an_older_engine_gets_no_handler(self):
        files.write(self.home / "plugin/iceberg/aws-java-sdk-s3-1.jar", "")
        for name in (
            "hive.s3.iam-role",
            "hive.s3.aws-access-key",
            "hive.s3.endpoint",
            "hive.s3.upload-acl-type",
            "hive.aws.security-mapping.type",
        ):
            self.after_boot(f"{name}=own\n", PRESTODB)
            with self.assertLogs(s3_routes.log) as logs:
                self.assertEqual(list(s3_routes.extensions(WORKER, Cluster(PLACE, PRESTODB, [], True), "key")), [])
            self.assertIn(f"the catalog lake sets {name}", logs.output[0])
