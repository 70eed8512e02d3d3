"""`s3.serverSideEncryption` in catalogs and in the exchange manager, and the hosts of other partitions."""

from dataclasses import replace
from unittest import TestCase

from starburst_node import partitions, releases
from starburst_node.render import catalogs, encryption, folder, properties, s3_settings, trino
from tests.test_presto import PRESTODB
from tests.world import COORDINATOR, PLACE

KEY = "arn:aws:kms:us-east-1:123456789012:key/1"
SETTINGS = replace(COORDINATOR, sse=KEY, exchange="s3://bucket/exchange")
TRINO = releases.trino(483)


def catalog(*lines, settings=SETTINGS, engine=TRINO):
    return catalogs.file(
        catalogs.Context(settings, engine, PLACE, has_keys=False), "lake", ["connector.name=iceberg", "!s3", *lines]
    )


def sent(text):
    return encryption.own_settings(properties.read(text))


class Encryption(TestCase):
    def test_catalogs_are_encrypted_and_still_use_alluxio(self):
        self.assertEqual(sent(catalog()), {"s3.sse.type": "KMS", "s3.sse.kms-key-id": KEY})
        self.assertEqual(sent(catalog(engine=PRESTODB))["hive.s3.sse.enabled"], "true")
        for engine in (TRINO, PRESTODB):
            # Trino escapes colons in the files that it stores.
            self.assertEqual(s3_settings.own_setting(catalog(engine=engine).replace(":", "\\:"), SETTINGS), "")

    def test_a_catalogs_own_setting_wins(self):
        text = catalog("s3.sse.type=S3")
        self.assertEqual(sent(text), {"s3.sse.type": "S3"})
        self.assertEqual(s3_settings.own_setting(text, SETTINGS), "s3.sse.type")

    def test_a_folders_setting_wins(self):
        own = {
            "config.properties": f"http-server.http.port={SETTINGS.port}\n",
            "catalog/lake.properties": catalog(),
            trino.EXCHANGE_MANAGER: trino.exchange_manager(SETTINGS, "us-east-1", has_keys=False),
        }
        for name, line in [
            ("catalog/lake.properties", "s3.sse.type=S3"),
            (trino.EXCHANGE_MANAGER, "exchange.s3.sse.type=NONE"),
        ]:
            self.assertIn(KEY, own[name])
            self.assertEqual(sent(folder.merge(SETTINGS, own, {name: line})[name]), sent(line))

    def test_other_catalogs_are_unchanged(self):
        self.assertEqual(sent(catalog(settings=COORDINATOR)), {})
        self.assertEqual(sent(catalog("iceberg.rest-catalog.warehouse=arn:aws:s3tables:r:1:bucket/b")), {})
        for text in ("connector.name=tpch\n", "connector.name=hive\nfs.native-gcs.enabled=true\n"):
            self.assertEqual(encryption.for_catalog(SETTINGS, TRINO, text), text)

    def test_hosts_follow_the_partition(self):
        for region, suffix in [("eu-west-1", "com"), ("cn-north-1", "com.cn"), ("eusc-de-east-1", "eu")]:
            endpoint = partitions.s3_endpoint(region)
            self.assertEqual(endpoint, f"https://s3.{region}.amazonaws.{suffix}")
            self.assertEqual(s3_settings.own_setting(f"hive.s3.endpoint={endpoint}", SETTINGS), "")
