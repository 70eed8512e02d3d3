"""Renewals that clients would reject, and coordinators that join while a setting is rejected."""

import os
import shutil
import subprocess
import time
from dataclasses import replace
from pathlib import Path
from unittest import mock, skipUnless

from starburst_node.boot import access
from starburst_node.errors import NodeError
from starburst_node.system import certificates
from tests.test_access import EC, LISTED, NAME, SECURED, OnCoordinator, certificate
from tests.world import PLACE


class WithAuthority(OnCoordinator):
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


class Renewals(WithAuthority):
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

    def test_the_newest_certificate_of_several_keys_counts(self):
        old, new = self.leaf(days=1), self.leaf(days=20)
        for pem in [old + self.intermediate + new, new + old + self.intermediate + certificate("other.example")]:
            self.assertEqual(self.renew(pem), "")
            served = (self.home / "KEYSTORE").read_text()
            self.assertTrue(served.startswith(certificates.CERTIFICATE.findall(new)[0]))
            self.assertEqual(certificates.KEY.findall(served), certificates.KEY.findall(new))
            self.assertNotIn(certificates.CERTIFICATE.findall(old)[0], served)

    @skipUnless(shutil.which("javac"), "needs a JDK")
    def test_java_accepts_an_appended_chain(self):
        old = self.leaf(days=1) + self.intermediate + self.root
        with_new_key = self.issue("intermediate", "root")
        self.assertEqual(self.renew(old + self.leaf() + with_new_key + self.root), "")
        chain = "\n".join(certificates.CERTIFICATE.findall((self.home / "KEYSTORE").read_text()))
        command = ["java", Path(__file__).with_name("CheckChain.java"), self.home / "root.pem"]
        result = subprocess.run(command, input=chain, capture_output=True, text=True, check=False)
        self.assertEqual(result.returncode, 0, result.stderr)

    def test_a_renewed_issuer_replaces_the_one_that_expires_first(self):
        leaf, renewed = self.leaf(), self.issue("intermediate", "root", days=90, has_key=True)
        served = certificates.keystore(self.root + leaf + self.intermediate + renewed)
        self.assertEqual(*map(certificates.CERTIFICATE.findall, (served, leaf + renewed + self.root)))

    def test_every_level_of_the_chain_must_stay(self):
        lower, other = self.issue("lower", "intermediate"), self.issue("other", "intermediate")
        self.assertEqual(self.renew(self.leaf("lower") + lower + self.intermediate), "")
        for pem in [self.leaf("lower") + lower, self.leaf("other") + other, self.leaf("other") + lower + self.root]:
            self.assertIn("store the full chain", self.renew(pem))

    def test_an_issuer_with_the_same_name_and_another_key_is_rejected(self):
        with_new_key = self.issue("intermediate", "root")
        self.assertIn("store the full chain", self.renew(self.leaf() + self.intermediate))
        self.assertEqual(self.renew(self.leaf() + self.intermediate + with_new_key), "")

    def test_a_new_authority_and_a_shorter_path_to_the_root_are_served(self):
        self.issue("next-root")
        of_next_root = self.issue("next", "next-root")
        for pem in [self.leaf("next") + of_next_root, self.leaf("next-root")]:
            self.assertEqual(self.renew(pem), "")

    def test_a_cross_signed_root_can_be_dropped(self):
        (self.home / "public-roots").write_text(self.root)
        self.issue("old-root")
        cross_signed = self.issue("root", "old-root", has_key=True)
        for roots, ending in [("public-roots", ""), ("none", self.root)]:
            with mock.patch.dict(os.environ, SSL_CERT_FILE=str(self.home / roots)):
                self.assertEqual(self.renew(self.leaf() + self.intermediate + cross_signed), "")
                self.assertEqual(self.renew(self.leaf() + self.intermediate + ending), "")

    def test_an_expired_cross_signed_root_can_stay_or_go(self):
        self.issue("old-root")
        cross_signed = self.issue("root", "old-root", days=1, has_key=True)
        clock = self.patch("starburst_node.system.certificates.time", wraps=time)
        clock.time.return_value = time.time() + 2 * certificates.DAY
        for ending in [cross_signed, ""]:
            self.assertEqual(self.renew(self.leaf() + self.intermediate + ending), "")

    def test_a_first_certificate_must_be_for_servers(self):
        (self.home / "SAVED").unlink()
        self.assertIn("not for server authentication", self.renew(self.leaf(usage="clientAuth") + self.intermediate))


class JoiningCoordinator(WithAuthority):
    def test_it_rejects_what_the_serving_one_rejects(self):
        published = (self.home / "public/chain").read_text()
        self.assertEqual(published.split(), "\n".join(certificates.CERTIFICATE.findall(self.served)).split())
        self.patch("starburst_node.boot.access.LIST_PORT", new=self.serve({"/chain": published}))
        self.patch("starburst_node.boot.access.PERMISSION_SECONDS", new=0)
        # The security groups can close the HTTPS port between coordinators.
        self.patch("starburst_node.system.web.listens", return_value=False)
        self.patch("starburst_node.access_files.AccessFiles.read_list", return_value=LISTED)
        added = replace(PLACE, client_address="127.0.0.1")
        for place in [added, replace(added, coordinators=(added.address,), awaits_handover=True)]:
            (self.home / "SAVED").unlink()
            for pem, reason in [(self.leaf(), "full chain"), (self.leaf(usage="clientAuth"), "server authentication")]:
                self.secrets["tls"] = pem
                # The next instance gets the same volume.
                for _ in range(2):
                    self.assertRaisesRegex(
                        NodeError, reason, access.take_at_boot, self.node, SECURED, place, self.start()
                    )
            self.secrets["tls"] = self.leaf() + self.intermediate
            access.take_at_boot(self.node, SECURED, place, self.start())


class NewSlot(OnCoordinator):
    def boot(self, *, is_other_serving):
        self.patch("starburst_node.system.web.answer", return_value="")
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
