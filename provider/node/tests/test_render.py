"""The files of the services."""

from __future__ import annotations

import unittest
from dataclasses import replace
from pathlib import Path

from starburst_node import releases
from starburst_node.boot import s3_routes
from starburst_node.errors import NodeError
from starburst_node.facts import S3Secrets
from starburst_node.render import access, alluxio, catalogs, folder, memory, properties, trino
from starburst_node.render.text import tidy
from tests.world import COORDINATOR, PLACE, PROJECT, WORKER


def catalog(release: int, connector: str) -> str:
    context = catalogs.Context(WORKER, releases.trino(release), PLACE, has_keys=False)
    return catalogs.file(context, "a", [f"connector.name={connector}", "!s3"])


class Trino(unittest.TestCase):
    def test_a_users_metastore_timeout_wins_under_either_name(self) -> None:
        context = catalogs.Context(WORKER, releases.trino(483), PLACE, has_keys=False)
        lines, name = ["connector.name=hive", "!s3", "!metastore"], "catalog/hive.properties"
        own = {name: catalogs.file(context, "hive", lines), "config.properties": f"http-server.http.port={WORKER.port}"}
        self.assertIn("client.read-timeout=2m", own[name])
        for line in ("hive.metastore-timeout=9s", "hive.metastore.thrift.client.read-timeout=9s"):
            for text in (catalogs.file(context, "hive", [*lines, line]), folder.merge(WORKER, own, {name: line})[name]):
                self.assertIn(line, text)
                self.assertNotIn("timeout=2m", text)

    def test_truncated_cause_ends_with_an_ellipsis(self) -> None:
        missing = "No factory for connector 'delta_lake'."
        self.assertEqual(catalogs.short_cause(f"{missing} Available factories: [hive, iceberg]"), missing)
        self.assertEqual(catalogs.short_cause("a" * 200), "a" * 87 + "...")

    def test_nodes_write_the_properties_that_their_release_knows(self) -> None:
        for release, present, absent in [
            (460, ["fs.hadoop.enabled=true", "hive.s3.endpoint"], ["fs.native-s3"]),
            (476, ["discovery.http-client", "fs.alluxio.enabled=true"], ["fs.hadoop"]),
            (479, ["fs.alluxio.enabled=true"], ["discovery.http-client"]),
            (483, ["fs.native-s3.enabled=true"], ["discovery.http-client", "fs.alluxio"]),
        ]:
            text = trino.config_properties(WORKER, releases.trino(release), PLACE, "") + catalog(release, "hive")
            self.assertEqual([part for part in present + absent if part in text], present, release)

    def test_the_servers_workarounds_end_with_484_and_give_way_to_the_user(self) -> None:
        name = "optimizer.distinct-aggregations-strategy"
        for release, of_user, expected in [
            (483, "", "MARK_DISTINCT"),
            (483, f"{name}=SINGLE_STEP", "SINGLE_STEP"),
            (483, "optimizer.mark-distinct-strategy=ALWAYS", None),
            (484, "", None),
        ]:
            own = {"config.properties": trino.config_properties(COORDINATOR, releases.trino(release), PLACE, "secret")}
            merged = folder.merge(COORDINATOR, own, {"config.properties": of_user})
            self.assertEqual(properties.read(merged["config.properties"]).get(name), expected, of_user)

    def test_the_exchange_manager_uses_https(self) -> None:
        for own, expected in [("", "https://s3.eu-west-3.amazonaws.com"), ("http://minio:9000", "http://minio:9000")]:
            settings = replace(WORKER, exchange="s3://bucket/exchange", s3_endpoint=own)
            text = trino.with_https_endpoint(trino.exchange_manager(settings, "eu-west-3", has_keys=False))
            self.assertEqual(properties.read(text)["exchange.s3.endpoint"], expected)

    def test_java_keeps_the_traces_of_frequent_errors(self) -> None:
        self.assertIn("-XX:-OmitStackTraceInFastThrow", trino.jvm_config(releases.trino(483), 1024).split())

    def test_a_catalog_reaches_buckets_of_other_regions(self) -> None:
        place = replace(PLACE, root_region="eu-west-3")
        for release, line in [(474, "s3.region=eu-west-3"), (476, "s3.cross-region-access=true")]:
            context = catalogs.Context(WORKER, releases.trino(release), place, has_keys=False)
            self.assertIn(line, catalogs.file(context, "a", ["connector.name=hive", "!s3"]).splitlines())

    def test_catalog_role_is_assumed_with_node_credentials(self) -> None:
        for release, has_type in [(476, False), (483, True)]:
            context = catalogs.Context(WORKER, releases.trino(release), PLACE, has_keys=False)
            text = catalogs.file(context, "a", ["connector.name=hive", "!s3", "s3.iam-role=arn"])
            self.assertEqual(("s3.auth-type=IAM_ROLE" in text, "security-mapping" in text), (has_type, False))

    def test_delta_lake_bypasses_alluxio(self) -> None:
        self.assertIn("security-mapping", catalog(483, "iceberg"))
        self.assertEqual([name for name in s3_routes.PLUGINS if name.startswith(("delta", "iceberg"))], ["iceberg"])
        for release in (460, 483):
            self.assertNotRegex(catalog(release, "delta_lake"), "39999|security-mapping")

    def test_metrics_user_is_set_with_a_login_and_no_rules(self) -> None:
        settings = replace(COORDINATOR, metrics=True, access_list="arn")
        login = {"config.properties": "http-server.authentication.type=PASSWORD\n"}
        folders = [login, {"config.properties": ""}, login | {"access-control.properties": ""}]
        configs = [access.of_coordinator(settings, etc)["config.properties"] for etc in folders]
        self.assertEqual(["management.user=metrics" in text for text in configs], [True, False, False])

    def test_statement_values_are_quoted(self) -> None:
        value = "it's \\ \U0001f511"
        statement = catalogs.create_statement("a", f"connector.name=mysql\nurl={properties.escape(value)}\n")
        self.assertEqual(statement, "CREATE CATALOG \"a\" USING mysql WITH (\"url\" = 'it''s \\ \U0001f511')")

    def test_documented_sizes_match_the_code(self) -> None:
        table = (PROJECT / "docs/sizing-and-costs.md").read_text().partition("| instance type |")[2]
        rows = table.partition("\n\n")[0].splitlines()[2:]
        self.assertGreaterEqual(len(rows), 5)
        for row in rows:
            name, gib, *cells = (cell.strip() for cell in row.strip("|").split("|"))
            worker, coordinator = (memory.share(role, int(gib) * 1024) for role in (WORKER, COORDINATOR))
            self.assertEqual(coordinator, replace(worker, cache=0, trino=coordinator.trino))
            tiered = (replace(WORKER, mode="tiered", preloads=preloads) for preloads in (False, True))
            idle, preloading = (memory.share(settings, int(gib) * 1024) for settings in tiered)
            sizes = (idle.cache, idle.alluxio + idle.proxy, idle.trino, preloading.trino, coordinator.trino)
            self.assertEqual(cells, [f"{mib / 1024:.1f}" for mib in sizes], name)

    def test_a_small_node_names_the_input_to_change(self) -> None:
        self.assertRaisesRegex(NodeError, "larger instance type", memory.share, WORKER, 4096)


class Folder(unittest.TestCase):
    def merged(self, text: str, file: str = "config.properties") -> dict[str, str]:
        own = {"config.properties": "coordinator=false\nhttp-server.http.port=8080\na=1\n", **access.of_worker("x")}
        return properties.read(folder.merge(WORKER, own, {file: text})["config.properties"])

    def test_user_properties_override_all_but_computed_ones(self) -> None:
        for text in ("a=2", " a : 2\r\n", "a 2\ncoordinator=true\n", "a=\\\n  2\n"):
            self.assertEqual(self.merged(text), {"coordinator": "false", "http-server.http.port": "8080", "a": "2"})

    def test_an_empty_line_ends_a_continued_value(self) -> None:
        self.assertEqual(self.merged("b=x,\\\n\na=2\n")["a"], "2")

    def test_an_empty_file_changes_nothing(self) -> None:
        self.assertEqual(self.merged("")["a"], "1")

    def options(self, text: str) -> list[str]:
        usual = trino.jvm_config(releases.trino(483), 1024)
        own = {"config.properties": "http-server.http.port=8080\n", "jvm.config": usual}
        return folder.merge(WORKER, own, {"jvm.config": text})["jvm.config"].splitlines()

    def test_the_initial_heap_does_not_conflict_with_a_smaller_maximum(self) -> None:
        options = [option for option in self.options("-Xmx512M") if option.startswith(("-Xm", "-XX:Initial"))]
        self.assertEqual(options, ["-Xmx1024M", "-XX:InitialRAMPercentage=85", "-Xmx512M"])

    def test_reserved_huge_pages_replace_transparent_ones(self) -> None:
        for text, expected in [("", "-XX:+UseTransparentHugePages"), ("-XX:+UseLargePages", "-XX:+UseLargePages")]:
            self.assertEqual([option for option in self.options(text) if option.endswith("Pages")], [expected])

    def test_another_collector_replaces_g1(self) -> None:
        self.assertEqual([option for option in self.options("-XX:+UseZGC \n") if "G1" in option], [])
        for text in ("# -XX:+UseZGC", "-XX:-UseZGC", "-XX:+UseMaximumCompactionOnSystemGC"):
            self.assertIn("-XX:+UseG1GC", self.options(text))

    def test_java_options_are_trimmed(self) -> None:
        self.assertEqual(self.options(" -Xss2M \n-Da=b c\t")[-2:], ["-Xss2M", "-Da=b c"])

    def test_reserved_properties_are_rejected(self) -> None:
        for text in ("http-server.http.port=1", "http-server.http.enabled=false", "access-control.config-files=x"):
            self.assertRaisesRegex(NodeError, "presto.workerConfiguration sets", self.merged, text)
            self.assertRaisesRegex(NodeError, "presto.workerConfiguration sets", self.merged, text, "node.properties")
            self.assertRaisesRegex(NodeError, "presto.workerConfiguration sets", self.merged, f"-D{text}", "jvm.config")


class Alluxio(unittest.TestCase):
    def test_it_reads_s3_over_tls_unless_the_endpoint_is_plain_http(self) -> None:
        for endpoint, is_secure in [("", True), ("https://s3.example.com", True), ("http://10.0.0.1:9000", False)]:
            text = alluxio.site(replace(WORKER, s3_endpoint=endpoint), PLACE, S3Secrets())
            self.assertEqual("secure.http.enabled=true" in text, is_secure, endpoint)

    def test_it_uses_the_region_of_the_root_mount(self) -> None:
        site = alluxio.site(WORKER, replace(PLACE, root_region="eu-west-3"), S3Secrets("", "", ""))
        self.assertEqual(("eu-west-3" in site, PLACE.region in site), (True, False))

    def test_server_jar_is_first_on_the_class_path(self) -> None:
        jars = [Path(f"alluxio-{name}-2.9.4.jar") for name in ("client", "server")]
        for listed in (jars, jars[::-1]):
            self.assertEqual(alluxio.class_path(listed).split(":")[1:], [str(jar) for jar in jars[::-1]])

    def test_each_disk_of_the_cache_has_a_size(self) -> None:
        free = {Path("/data/alluxio"): 1000, Path("/data1/alluxio"): 2000}
        worker = replace(WORKER, storage="instanceStore")
        sizes = {folder: worker.share_of_disk(size) for folder, size in free.items()}
        self.assertIn("quota=900MB,1800MB\n", alluxio.storage(worker, "", sizes))


class Texts(unittest.TestCase):
    def test_encodings_and_line_endings_are_normalized(self) -> None:
        text = "echo gr\u00fc\u00df\nexit\n"
        for encoding in ("utf-8", "utf-8-sig", "utf-16"):
            for end in ("\n", "\r\n", "\r"):
                self.assertEqual(tidy(text.replace("\n", end).encode(encoding)), text, (encoding, end))

    def test_a_key_store_keeps_its_bytes(self) -> None:
        store = b"\xfe\xed\xfe\xed\0\0\r\n"
        self.assertEqual(tidy(store).encode(errors="surrogateescape"), store)
