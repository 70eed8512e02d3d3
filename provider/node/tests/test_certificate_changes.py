"""Renewals that clients would reject, and coordinators that join while a setting is rejected."""

import subprocess
import time

from starburst_node.boot import access
from starburst_node.errors import NodeError
from starburst_node.system import certificates
from tests.test_access import EC, LISTED, NAME, SECURED, OnCoordinator, certificate
from tests.world import PLACE


class Renewals(OnCoordinator):
    def issue(self, name, issuer="", *, days=30, usage="serverAuth", has_key=False):
        """Returns a certificate, and keeps it and its key in files with its name."""
        key = ["-key", f"{name}.key"] if has_key else ["-newkey", *EC, "-nodes", "-keyout", f"{name}.key"]
        signer = ["-CA", f"{issuer}.pem", "-CAkey", f"{issuer}.key"] if issuer else []
        extensions = ["-addext", f"subjectAltName=DNS:{NAME}", "-addext", f"extendedKeyUsage={usage}"]
        about = ["-days", str(days), "-subj", f"/CN={name}", "-out", f"{name}.pem"]
        command = ["openssl", "req", "-x509", *key, *signer, *extensions, *about]
        subprocess.run(command, cwd=self.home, capture_output=True, check=True)
        return (self.home / f"{name}.pem").read_text()

    def leaf(self, issuer="intermediate", **options):
        return self.issue("leaf", issuer, **options) + (self.home / "leaf.key").read_text()

    def renew(self, pem):
        self.secrets["tls"] = pem
        return "".join(self.start().take(LISTED))

    def setUp(self):
        super().setUp()
        self.root, self.intermediate = self.issue("root"), self.issue("intermediate", "root")
        self.assertEqual(self.renew(self.leaf() + self.intermediate), "")
        self.served = (self.home / "KEYSTORE").read_text()

    def test_a_worse_chain_is_rejected(self):
        short_lived = self.issue("short", "root", days=1)
        clock = self.patch("starburst_node.system.certificates.time", wraps=time)
        clock.time.return_value = time.time() + 2 * certificates.DAY
        for pem, reason in [
            (self.leaf(), "store the full chain"),
            (self.leaf(usage="clientAuth") + self.intermediate, "not for server authentication"),
            (self.leaf("short") + short_lived, "issuer has expired"),
        ]:
            self.assertIn(reason, self.renew(pem))
            self.assertEqual((self.home / "KEYSTORE").read_text(), self.served)

    def test_another_complete_chain_is_served(self):
        for pem in [self.leaf("root") + self.root, self.leaf("root"), certificate()]:
            self.assertEqual(self.renew(pem), "")
            self.assertEqual((self.home / "KEYSTORE").read_text(), certificates.keystore(pem))

    def test_the_newest_certificate_of_a_key_counts(self):
        old, renewed = self.leaf(days=1), self.issue("leaf", "intermediate", days=20, has_key=True)
        self.assertEqual(self.renew(old + renewed + self.intermediate), "")
        self.assertIn(certificates.days_left((self.home / "KEYSTORE").read_text()), (19, 20))


class NewSlot(OnCoordinator):
    def boot(self, *, is_other_serving):
        self.patch("starburst_node.boot.access.PERMISSION_SECONDS", new=0)
        self.patch("starburst_node.system.web.listens", return_value=is_other_serving)
        self.patch("starburst_node.access_files.AccessFiles.read_list", return_value=LISTED)
        access.take_at_boot(self.node, SECURED, PLACE, self.start())

    def test_it_joins_a_serving_cluster_only_with_all_settings(self):
        self.secrets["tls"] = certificate("other.example")
        (self.home / "SAVED").unlink(missing_ok=True)
        self.assertRaisesRegex(NodeError, "not for", self.boot, is_other_serving=True)
        # The next instance gets the same volume.
        self.assertRaisesRegex(NodeError, "not for", self.boot, is_other_serving=True)
        self.boot(is_other_serving=False)

    def test_a_slot_with_good_values_boots(self):
        self.boot(is_other_serving=True)
        self.secrets["tls"] = certificate("other.example")
        self.boot(is_other_serving=True)
