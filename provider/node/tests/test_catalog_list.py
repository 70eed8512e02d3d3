"""Boots after the list of catalogs has become unreadable."""

import hashlib
from dataclasses import replace

from starburst_node import catalog_list
from starburst_node.boot import configuration
from starburst_node.errors import NodeError
from starburst_node.system import files, sealed
from tests.world import CLUSTER, COORDINATOR, PLACE, WORKER, OnNode

TEXT = "[crm]|connector.name=mysql|"
CHECKSUM = hashlib.sha256(len(TEXT).to_bytes(8, "big") + TEXT.encode()).hexdigest()[:32]
URI = f"s3://bucket/starburst/analytics/catalogs-{CHECKSUM}.txt|"


class ExpiredList(OnNode):
    def setUp(self):
        super().setUp()
        self.patch("pwd.getpwnam")
        self.patch("starburst_node.catalog_list.COPY", new=self.home / "copy")
        self.patch("starburst_node.system.secrets.read", return_value="key")
        self.patch("starburst_node.system.web.answer", side_effect=lambda *_: files.read(self.home / "public/catalogs"))
        self.secret = self.patch("starburst_node.system.secrets.read_list", return_value=URI)
        download = self.patch("starburst_node.catalog_list.long_list", return_value=TEXT)
        self.assertEqual(self.boot(COORDINATOR), ["crm"])
        download.side_effect = NodeError("404")

    def boot(self, settings, catalogs="arn:list"):
        catalog_list.COPY.unlink(missing_ok=True)
        listed = catalog_list.at_boot(self.node, replace(settings, catalogs=catalogs), PLACE)
        return list(catalog_list.parsed(self.aws, listed))

    def test_a_coordinator_takes_the_last_good_list(self):
        (self.home / "public/catalogs").unlink()
        self.assertEqual(self.boot(COORDINATOR), ["crm"])
        self.secret.side_effect = NodeError("deleted")
        self.assertEqual(self.boot(COORDINATOR), ["crm"])

    def test_a_worker_takes_the_coordinators_copy(self):
        catalog_list.SAVED.unlink()
        self.assertEqual([self.boot(WORKER), self.boot(WORKER, URI.rstrip("|"))], [["crm"]] * 2)
        self.assertNotIn("mysql", files.read(self.home / "public/catalogs"))

    def test_a_forged_copy_is_refused(self):
        forged = sealed.read(catalog_list.SAVED, "key").replace("crm", "own")
        sealed.write(self.home / "public/catalogs", forged, "key")
        catalog_list.SAVED.unlink()
        self.assertRaisesRegex(NodeError, "404", self.boot, WORKER)

    def test_a_fixed_list_is_not_replaced_by_an_older_one(self):
        self.assertRaisesRegex(NodeError, "404", self.boot, COORDINATOR, URI.replace(CHECKSUM, "0" * 32))

    def test_the_boot_fails_without_any_list(self):
        catalog_list.SAVED.unlink()
        self.secret.side_effect = NodeError("deleted")
        self.assertRaisesRegex(NodeError, "^catalogs: .*deleted", self.boot, COORDINATOR)

    def test_catalogs_are_written_from_the_copy(self):
        self.secret.side_effect = NodeError("deleted")
        self.patch("starburst_node.boot.configuration.TRINO_ETC", new=self.home)
        prepare = self.patch("starburst_node.catalog_files.prepare", side_effect=NodeError("the test ends here"))
        with self.assertRaisesRegex(NodeError, "ends here"):
            configuration.write(self.node, replace(COORDINATOR, catalogs="arn:list"), CLUSTER, None, None, "")
        self.assertEqual(list(catalog_list.parsed(self.aws, prepare.call_args.args[2])), ["crm"])
