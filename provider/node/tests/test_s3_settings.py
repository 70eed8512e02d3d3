"""Catalogs with their own settings for S3, which Alluxio would ignore."""

from dataclasses import replace

from starburst_node import engines, paths, releases
from starburst_node.boot import s3_routes
from starburst_node.errors import NodeError
from starburst_node.node import Cluster
from starburst_node.preload import routes
from starburst_node.render import catalogs, properties
from starburst_node.system import files
from starburst_node.system.process import ProcessError
from tests.test_presto import PRESTODB
from tests.world import COORDINATOR, PLACE, OnNode

SETTINGS = replace(COORDINATOR, s3_endpoint="https://minio.example:9000")
CONTEXT = catalogs.Context(SETTINGS, releases.trino(483), PLACE, has_keys=True)
USUAL = catalogs.file(CONTEXT, "lake", ["connector.name=iceberg", "!s3"])
KMS = "s3.sse.type = KMS\n"


class OwnSettings(OnNode):
    def setUp(self):
        super().setUp()
        for name, path in [("TRINO", self.home), ("TRINO_ETC", self.home), ("S3_MAPPING", self.home / "s3.json")]:
            self.patch(f"starburst_node.paths.{name}", new=path)
        self.patch("starburst_node.system.files.write_as", side_effect=lambda _, path, text: files.write(path, text))
        files.write(paths.S3_MAPPING, catalogs.s3_mapping(SETTINGS, PLACE))
        files.write(self.home / "plugin/hive/sdk-core-2.jar", "")
        self.install = self.patch("starburst_node.boot.s3_routes._install")
        self.patch("pwd.getpwnam")

    def after_boot(self, text, engine=CONTEXT.engine):
        files.write(self.home / "catalog/lake.properties", text)
        s3_routes.configure(SETTINGS, Cluster(PLACE, engine, [], has_keys=True), "key")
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

    def test_catalog_with_own_s3_settings_bypasses_alluxio(self):
        for line in [KMS, "s3.aws-access-key=own\n", "s3.endpoint=https://own\n", "s3.canned-acl=PRIVATE\n"]:
            text = self.after_boot(USUAL + line)
            self.assertIn(line, text)
            self.assertNotIn("security-mapping", text)

    def test_the_clusters_settings_keep_the_route(self):
        regional = "s3.endpoint=https://s3.us-east-1.amazonaws.com\n"
        for text in [USUAL, USUAL.replace(":", "\\:"), USUAL + "s3.sse.type=none\n", USUAL + regional]:
            self.assertEqual(self.after_boot(text), text)

    def test_alluxio_is_bypassed_without_the_interceptors(self):
        self.install.side_effect = ProcessError("java", 1, "AlluxioReads.java:8: error: package does not exist")
        self.after_boot(USUAL)
        self.assertNotIn("127.0.0.1", files.read(paths.S3_MAPPING))

    def test_alluxio_is_bypassed_without_the_sdk(self):
        files.remove(self.home / "plugin")
        self.after_boot(USUAL)
        self.assertNotIn("127.0.0.1", files.read(paths.S3_MAPPING))

    def test_compiler_timeout_fails_the_boot_in_cluster_mode(self):
        self.install.side_effect = NodeError("java did not end")
        self.assertRaisesRegex(NodeError, "did not end", self.after_boot, USUAL)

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

        files.write(paths.S3_MAPPING, catalogs.s3_mapping(tiered, PLACE))
        preloading = routed(usual)
        self.assertEqual((preloading, routed(preloading)), (usual + "s3.application-id=starburst-preload\n",) * 2)
        for line in [KMS, "s3.security-mapping.config-file=own.json\n", "s3.application-id=own\n"]:
            self.assertNotIn("starburst-preload", routed(usual + line))
        self.assertNotIn("starburst-preload", routed(preloading + KMS) + routed(usual, 467))
        files.write(paths.S3_MAPPING, "{}")
        self.assertEqual(routed(preloading), usual)

    def test_both_sdks_get_the_check_of_listings(self):
        files.write(self.home / "plugin/iceberg/aws-java-sdk-s3-1.jar", "")
        self.after_boot("")
        self.assertIn("AlluxioListings\n", self.install.call_args.args[3][s3_routes.INTERCEPTORS])
        self.after_boot("", PRESTODB)
        self.assertIn("AlluxioListingsV1\n", self.install.call_args.args[3][s3_routes.HANDLERS])

    def test_an_older_engine_gets_no_handler(self):
        files.write(self.home / "plugin/iceberg/aws-java-sdk-s3-1.jar", "")
        for name in (
            "hive.s3.iam-role",
            "hive.s3.aws-access-key",
            "hive.s3.endpoint",
            "hive.s3.upload-acl-type",
            "hive.aws.security-mapping.type",
        ):
            with self.assertLogs(s3_routes.log) as logs:
                self.after_boot(f"{name}=own\n", PRESTODB)
            self.assertIn(f"the catalog lake sets {name}", logs.output[0])
            self.install.assert_not_called()
