"""The cache in both modes: its files, its metrics and its health."""

from __future__ import annotations

import unittest
from dataclasses import replace
from pathlib import Path
from unittest import mock

from starburst_node import catalog_files, engines, releases
from starburst_node.boot import storage
from starburst_node.errors import NodeError
from starburst_node.facts import CacheCounts
from starburst_node.render import catalogs, memory, properties, trino, trino_cache
from starburst_node.system import alluxio
from starburst_node.system.trino import Trino
from starburst_node.watch.cache import CacheMetrics
from tests.world import COORDINATOR, PLACE, WORKER, AnsweringAws, OnNode, workers_group

EMBEDDED = replace(WORKER, mode="embedded", metastore="glue")
LAKE = "[lake]|connector.name=iceberg|!s3|"


def files(release: int, listed: str) -> dict[str, dict[str, str]]:
    context = catalogs.Context(EMBEDDED, releases.trino(release), PLACE, has_keys=False)
    texts, _ = catalog_files.prepare(AnsweringAws("us-east-1", "i-1", WORKER), context, listed)
    return {name: properties.read(text) for name, text in texts.items()}


class InsideTrino(unittest.TestCase):
    def test_cache_properties_by_release(self) -> None:
        of_catalog = ["fs.cache.enabled", "fs.cache.directories", "fs.cache.max-sizes"]
        preferred = "node-scheduler.cache-preferred-hosts-count"
        for release, in_catalog, in_config in [
            (476, [*of_catalog, "fs.cache.preferred-hosts-count"], []),
            (481, of_catalog, [preferred]),
            (484, ["fs.cache.enabled"], [preferred, "cache-manager.config-files"]),
        ]:
            engine = releases.trino(release)
            config = properties.read(trino.config_properties(replace(COORDINATOR, mode="embedded"), engine, PLACE, ""))
            self.assertEqual([name for name in files(release, LAKE)["lake"] if "cache" in name], in_catalog)
            self.assertEqual([name for name in config if "cache" in name], in_config)
            self.assertEqual("max-sizes=900MB" in str(trino_cache.managers(engine, 900)), release == 484)

    def test_catalogs_do_not_refer_to_alluxio_servers(self) -> None:
        self.assertNotRegex(str(files(476, LAKE)), "39999|security-mapping|fs.alluxio")

    def test_catalogs_that_use_the_cache_have_equal_shares(self) -> None:
        others = "[own]|connector.name=hive|!s3|fs.cache.enabled=false|[bench]|connector.name=tpch|"
        sizes = {name: config.get("fs.cache.max-sizes") for name, config in files(483, LAKE + others).items()}
        half = "${ENV:CACHE_SHARE_2}"
        self.assertEqual(sizes, {"hive": half, "lake": half, "own": None, "bench": None})
        self.assertEqual(trino_cache.variables(releases.trino(483), 1000)["CACHE_SHARE_2"], "512000kB")

    def test_delta_logs_are_not_cached(self) -> None:
        config = files(476, "[events]|connector.name=delta_lake|!s3|")["events"]
        self.assertEqual(config["fs.cache.enabled"], "true")
        self.assertEqual(config["delta.fs.cache.disable-transaction-log-caching"], "true")

    def test_the_longest_list_of_catalogs_has_a_variable(self) -> None:
        self.assertLess(4096 // len("[a]|connector.name=hive|!s3|!metastore|"), trino_cache.MOST_SHARES)

    def test_new_catalog_changes_no_other_with_a_shared_cache(self) -> None:
        self.assertEqual(files(484, LAKE + "[more]|connector.name=hive|!s3|")["lake"], files(484, LAKE)["lake"])

    def test_trino_gets_alluxios_memory_in_embedded_mode(self) -> None:
        with_servers, without = (memory.share(settings, 122 * 1024) for settings in (WORKER, EMBEDDED))
        self.assertEqual(without.trino, with_servers.trino + with_servers.alluxio + with_servers.proxy)
        self.assertEqual(memory.share(replace(EMBEDDED, storage="volume"), 100_000).trino, 85_000)

    def test_engine_without_a_cache_rejects_the_mode(self) -> None:
        for engine in (releases.trino(463), engines.create("prestodb", 287)):
            self.assertRaisesRegex(NodeError, "alluxio.mode", engine.check, EMBEDDED)


class OnWorker(OnNode):
    def test_disks_form_a_raid_only_for_trinos_cache(self) -> None:
        self.patch("starburst_node.system.disks.instance_store", return_value=[Path("/dev/a"), Path("/dev/b")])
        for name in ("starburst_node.system.files.give", "shutil.chown", "starburst_node.system.machine.install"):
            self.patch(name)
        run, mount = self.patch("starburst_node.system.process.run"), self.patch("starburst_node.system.disks.mount")
        self.assertEqual(len(storage.cache_folders(self.aws, replace(WORKER, storage="instanceStore"))), 2)
        self.assertEqual(len(storage.cache_folders(self.aws, replace(EMBEDDED, storage="instanceStore"))), 1)
        self.assertEqual(run.call_args.args[-3:], ("--raid-devices=2", Path("/dev/a"), Path("/dev/b")))
        self.assertEqual(mount.call_args, mock.call(Path("/dev/md0"), Path("/data")))

    def test_metrics_once_a_minute_despite_counter_resets(self) -> None:
        self.aws.answers["describe-auto-scaling-groups"] = workers_group()
        counts = [CacheCounts({"a": 70, "b": 30}, {"a": 70}, 70), CacheCounts({"a": 5, "b": 50}, {"a": 5}, 75)]
        duty = CacheMetrics(self.aws, mock.Mock(side_effect=counts))
        for now in (6000, 6059, 6060):
            with mock.patch("time.time", return_value=now):
                duty.poll()
        sent = [request["MetricData"] for request in self.aws.requests("put-metric-data")]
        self.assertEqual([[datum["Value"] for datum in data] for data in sent], [[100, 70, 70] * 2, [25, 5, 75] * 2])
        self.assertEqual([data[0]["Timestamp"] for data in sent], [6000, 6060])

    def test_trino_counts_the_bytes_of_each_catalog(self) -> None:
        name = "JMX_io_trino_filesystem_alluxio_NAME_lake_TYPE_AlluxioCacheStats_ATTRIBUTE_ExternalReads_{}_Total"
        lines = [f"# TYPE {name} gauge", f"{name.format('AllTime')} 5.3003052E7", f"{name.format('OneMinute')} 9.0"]
        server = Trino(releases.trino(483), "i-1", "127.0.0.1", self.serve({"/metrics": "\n".join(lines)}), "")
        self.assertEqual((list(server.cache_bytes("External").values()), server.cache_bytes("Cache")), ([53003052], {}))

    def test_exhausted_s3_connection_pool_is_unhealthy(self) -> None:
        log = self.home / "alluxio.log"
        started = "INFO  AlluxioWorkerProcess Alluxio worker started. id=1\n"
        starved = "SdkClientException: Unable to execute HTTP request: Timeout waiting for connection from pool\n"
        counters, pool = self.patch("starburst_node.system.alluxio._counters"), alluxio.S3Connections(log)
        self.assertTrue(pool.are_available())
        for line, fetched, is_healthy in [
            (started, 0, True),
            (starved, 5, False),
            ("other\n", 5, False),
            ("other\n", 6, True),
            (starved, 7, False),
            (started, 0, True),
        ]:
            with log.open("a") as file:
                file.write(line)
            counters.return_value = {"Worker.BytesReadPerUfs.UFS:s3": fetched}
            self.assertEqual(pool.are_available(), is_healthy, (line, fetched))

    def test_s3_proxy_that_returns_404_is_alive(self) -> None:
        self.assertTrue(alluxio.proxy_answers(self.serve({})))
