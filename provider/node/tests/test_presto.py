"""What nodes do differently for PrestoDB and PrestoSQL."""

import unittest
from dataclasses import replace

from starburst_node import engines, releases
from starburst_node.decide.catalogs import refused
from starburst_node.errors import NodeError
from starburst_node.render import catalogs, folder, prestodb_login, properties
from tests.world import COORDINATOR, PLACE

PRESTODB = engines.create("prestodb", 296)


def context(mode):
    return catalogs.Context(replace(COORDINATOR, mode=mode), PRESTODB, PLACE, has_keys=False)


class Presto(unittest.TestCase):
    def test_distribution_mismatch_fails_the_boot(self):
        settings = replace(COORDINATOR, distribution="trino")
        self.assertRaisesRegex(NodeError, "is trino, but the package contains PrestoDB", PRESTODB.check, settings)

    def test_the_default_of_the_version_does_not_replace_another_engine(self):
        own = "s3://bucket/engine.tar.gz"
        self.assertEqual(releases.trino_package(replace(COORDINATOR, version=483, presto=own)).uri, own)
        prestodb = replace(COORDINATOR, version=483, distribution="prestodb", release="0.296")
        self.assertEqual(releases.trino_package(prestodb).name, "presto-server-0.296.tar.gz")

    def test_only_the_pinned_releases_have_a_checksum(self):
        pinned = [("", "0.287", True), ("0.287", "0.287", True), ("0.296", "0.296", True)]
        for release, name, is_pinned in [*pinned, ("0.298.1", "0.298.1", False)]:
            package = releases.trino_package(replace(COORDINATOR, distribution="prestodb", release=release))
            self.assertEqual((package.name, bool(package.sha256)), (f"presto-server-{name}.tar.gz", is_pinned))

    def test_the_data_cache_always_checks_the_modification_time(self):
        for mode, expected in [("tiered", "true"), ("embedded", "true"), ("cluster", None)]:
            config = properties.read(catalogs.file(context(mode), "a", ["connector.name=hive", "!s3"]))
            switches = [config.get(f"cache.{name}") for name in ("enabled", "last-modified-time-check-enabled")]
            self.assertEqual(switches, [expected] * 2)
        older = engines.create("prestodb", 287)
        self.assertRaisesRegex(NodeError, "alluxio.mode", older.check, replace(COORDINATOR, mode="tiered"))

    def test_catalogs_of_one_connector_share_a_cache(self):
        listed = (
            "[a]|connector.name=hive|!s3|[b]|connector.name=hive|!s3|[c]|connector.name=hive|!s3|cache.enabled=false"
        )
        self.assertEqual(PRESTODB.caches(catalogs.parse(listed)), {"a": "hive", "b": "hive"})

    def test_a_catalog_that_enables_the_cache_keeps_its_settings(self):
        for own, expected in [
            (["cache.enabled=true"], True),
            (["cache.type=ALLUXIO"], True),
            (["cache.enabled=FALSE"], False),
            (["cache.enabled=true", "cache.type=FILE_MERGE"], False),
            (["cache.enabled=true", "hive.s3.iam-role=arn"], False),
        ]:
            config = properties.read(catalogs.file(context("tiered"), "a", ["connector.name=hive", "!s3", *own]))
            self.assertEqual({"cache.type", "cache.base-directory"} <= config.keys(), expected, own)

    def test_the_users_restrictions_stay(self):
        hive = {"connector.name": "hive"}
        self.assertEqual(PRESTODB.catalog(hive | {"hive.allow-drop-table": "false"})["hive.allow-drop-table"], "false")
        self.assertNotIn("hive.allow-drop-table", PRESTODB.catalog(hive | {"hive.security": "read-only"}))

    def test_custom_access_control_overrides_conflicting_defaults(self):
        name, text = "catalog/hive.properties", catalogs.file(context("tiered"), "hive", ["connector.name=hive", "!s3"])
        own = {"config.properties": f"http-server.http.port={COORDINATOR.port}\n", name: text}
        merged = folder.merge(COORDINATOR, own, {name: "hive.security=read-only\nhive.s3.iam-role=arn\n"})[name]
        self.assertNotIn("hive.allow-", merged)
        self.assertEqual(properties.read(merged)["cache.enabled"], "false")

    def test_substituted_secret_is_escaped(self):
        secret = "a\nb=c \\1 ${ENV:B}"
        config = properties.read(catalogs.with_values("url=x${ENV:A}\n", {"A": secret, "B": "other"}))
        self.assertEqual({name: properties.unescape(value) for name, value in config.items()}, {"url": f"x{secret}"})

    def test_a_refused_catalog_is_found_in_each_engines_log(self):
        for loading in (["properties etc/catalog/a-b.properties", "a-b"], ["etc/catalog/a-b.properties"], ["a-b"]):
            log = "".join(f"-- Loading catalog {what} --\n" for what in loading) + "ERROR\tmain"
            self.assertEqual(refused(log), {"a-b"})

    def test_folder_cannot_replace_the_authentication_files(self):
        for name in ("password-authenticator.properties", "access-control.properties"):
            self.assertRaisesRegex(NodeError, name, prestodb_login.files, {"config.properties": "", name: "a=b"})
