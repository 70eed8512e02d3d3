"""Catalog changes while Trino runs."""

from __future__ import annotations

import itertools
import threading
from dataclasses import replace
from unittest import mock

from starburst_node import catalog_files
from starburst_node.errors import NodeError
from starburst_node.own_queries import OwnQueries
from starburst_node.render.access import NOBODY
from starburst_node.system.trino import Trino
from starburst_node.watch.catalogs import Catalogs
from starburst_node.watch.duty import Duty
from tests.world import CLUSTER, COORDINATOR, OnNode


class LiveCatalogs(OnNode):
    def setUp(self) -> None:
        super().setUp()
        self.saved = self.patch("starburst_node.catalog_list.save")
        self.old = "[a]|connector.name=tpch|"
        catalog_files.Loaded(self.old, {"a": "connector.name=tpch\n"}, has_reported=True).save(self.home)
        self.allowed = self.patch("starburst_node.node_rules.let_manage_catalogs")
        self.trino = mock.Mock(**{"execute.return_value": ""})

    def poll(self, *secrets: object) -> list[str]:
        """Returns the statements from a new watch's first poll."""
        self.patch("starburst_node.system.secrets.read_list", side_effect=secrets)
        self.trino.execute.reset_mock()
        settings = replace(COORDINATOR, catalogs="arn:list")
        duty = Catalogs(self.node, settings, CLUSTER, OwnQueries(self.trino), lambda: True)
        Duty("catalogs", duty.poll, self.home).turn()
        return [call.args[1] for call in self.trino.execute.call_args_list]

    def test_failed_tag_is_retried_without_statements(self) -> None:
        self.aws.answers["create-tags"] = NodeError("Rate exceeded")
        self.poll("[a]|connector.name=tpcds|")
        del self.aws.answers["create-tags"]
        self.assertEqual((self.poll("[a]|connector.name=tpcds|"), len(self.aws.requests("create-tags"))), ([], 2))

    def test_a_new_list_is_saved_for_the_next_coordinator(self) -> None:
        for listed in (self.old, "|", "|"):
            self.poll(listed)
        self.assertEqual([call.args[2] for call in self.saved.call_args_list], ["|"])

    def test_a_new_catalog_keeps_its_encryption(self) -> None:
        self.patch("starburst_node.preload.routes.is_generated", return_value=True)
        for line, uses_alluxio in [("a=b", True), ("s3.sse.type=KMS", False)]:
            statements = self.poll(f"[a]|connector.name=hive|!s3|{line}|")
            self.assertEqual("security-mapping" in statements[1], uses_alluxio)

    def test_catalogs_stay_while_aws_is_unreachable(self) -> None:
        self.assertEqual(self.poll(NodeError("Could not connect")) + self.poll(self.old), [])

    def test_catalog_with_an_unreadable_secret_is_left_out(self) -> None:
        listed = f"{self.old}[crm]|connector.name=mysql|!login arn:closed trino|"
        self.assertEqual(self.poll(listed, *[NodeError("denied")] * 9), [])
        [tag] = self.aws.requests("create-tags")
        self.assertIn(": catalogs.crm is left out: its secret cannot be read", tag["Tags"][0]["Value"])

    def test_rollback_undoes_an_interrupted_change(self) -> None:
        self.trino.execute.side_effect = ["", NodeError("no answer")]
        self.poll("[a]|connector.name=tpcds|")
        self.allowed.assert_called_with(NOBODY)
        self.trino.execute.side_effect = None
        self.assertIn('CREATE CATALOG "a" USING tpch', self.poll(self.old))

    def reported(self) -> str:
        return self.tagged().partition(": ")[2]

    def test_a_refused_catalog_stays_in_the_report_until_it_changes(self) -> None:
        self.trino.execute.side_effect = lambda _, text: "1) Error: unknown x" if '"x"' in text else ""
        refused = f"{self.old}[b]|connector.name=tpch|x=1|"
        for listed in (refused, f"{refused}[c]|connector.name=tpch|"):
            self.poll(listed)
            self.assertEqual(self.reported(), "catalogs.b is left out: unknown x")
        self.poll(f"{self.old}[b]|connector.name=tpch|")
        self.assertEqual(self.reported(), "")

    def test_unreachable_database_does_not_reject_the_catalog(self) -> None:
        self.trino.execute.side_effect = lambda _, text: "Connection refused" if "mysql" in text else ""
        self.poll(f"{self.old}[b]|connector.name=mysql|")
        self.assertEqual(self.reported(), "catalogs.b: Connection refused")


class Retries(OnNode):
    OLD, NEW = "[a]|connector.name=tpch|", "[a]|connector.name=tpcds|"

    def setUp(self):
        super().setUp()
        self.saved = self.patch("starburst_node.catalog_list.save")
        self.patch("starburst_node.node_rules.let_manage_catalogs")
        self.clock = self.patch("time.monotonic", return_value=1000)
        self.listed = self.patch("starburst_node.system.secrets.read_list")
        self.is_active = mock.Mock(return_value=True)
        self.start()

    def start(self, has_reported=True, mode="cluster"):
        catalog_files.Loaded(self.OLD, {"a": "connector.name=tpch\n"}, has_reported).save(self.home)
        self.trino = mock.Mock(execute=self.execute)
        self.queries = OwnQueries(self.trino)
        settings = replace(COORDINATOR, catalogs="arn:list", mode=mode)
        self.duty = Duty(
            "catalogs", Catalogs(self.node, settings, CLUSTER, self.queries, self.is_active).poll, self.home
        )

    def execute(self, _user, statement):
        self.statements.append(statement)
        error = self.errors.get(statement.split()[0], "")
        if isinstance(error, Exception):
            raise error
        return error

    def after_a_minute(self, listed, **errors):
        """Returns the reported problems. `errors` has Trino's answers, by the statement's first word."""
        self.listed.return_value, self.errors, self.statements = listed, errors, []
        for _ in range(12):
            self.clock.return_value += 5
            earlier = set(threading.enumerate())
            self.duty.turn()
            for thread in set(threading.enumerate()) - earlier:
                thread.join(30)
        return self.tagged().partition(": ")[2]

    def test_a_failed_statement_stays_pending_until_it_succeeds(self):
        cases = [(self.NEW, "DROP"), (self.NEW, "CREATE"), ("|", "DROP")]
        errors = ["no answer within a minute", "Too many queued queries", NodeError("Connection refused")]
        for (listed, word), error in itertools.product(cases, errors):
            with self.subTest(listed=listed, word=word, error=error):
                self.start()
                for _ in range(2):
                    self.assertEqual(self.after_a_minute(listed, **{word: error}), f"catalogs.a is pending: {error}")
                self.assertEqual(self.after_a_minute(listed), "")
                self.assertTrue(any(statement.startswith(word) for statement in self.statements))
                self.assertEqual((self.after_a_minute(listed), self.statements), ("", []))

    def test_a_catalog_is_created_once_its_server_is_back(self):
        self.assertEqual(self.after_a_minute(self.NEW, CREATE="Connection refused"), "catalogs.a: Connection refused")
        self.assertEqual(self.after_a_minute(self.NEW), "")
        self.assertIn('CREATE CATALOG "a" USING tpcds', self.statements)

    def test_a_connector_that_fails_to_start_is_retried(self):
        error = "1) [Guice/ErrorInjectingConstructor]: SocketTimeoutException: Read timed out"
        self.assertRegex(self.after_a_minute(self.NEW, CREATE=error), "^catalogs.a is pending: ")
        self.assertEqual(self.after_a_minute(self.NEW), "")

    def test_problems_are_cleared_without_workers(self):
        for self.trino.has_active_worker.return_value in (True, False, True):
            expected = "catalogs.a: timeout" if self.trino.has_active_worker() else ""
            self.assertEqual(self.after_a_minute(self.NEW, SHOW="timeout"), expected)

    def test_a_rejected_property_is_not_retried(self):
        self.after_a_minute(self.NEW, CREATE="1) Error: unknown x")
        self.assertEqual((self.after_a_minute(self.NEW), self.statements), ("catalogs.a is left out: unknown x", []))

    def test_resolved_problem_is_no_longer_reported(self):
        self.assertEqual(self.after_a_minute(self.NEW, SHOW="timeout"), "catalogs.a: timeout")
        self.assertEqual(self.after_a_minute(self.NEW), "")

    def test_autoscaling_can_ignore_all_statements(self):
        self.after_a_minute(self.NEW, SHOW="timeout")
        self.assertEqual([self.queries.submitted, self.queries.completed], [len(self.statements)] * 2)

    def test_only_the_active_coordinator_reports_timeouts(self):
        self.start(has_reported=False)
        for self.is_active.return_value, problems in [(False, ""), (True, "catalogs.a: timeout"), (False, "")]:
            self.assertEqual(self.after_a_minute(self.OLD, SHOW="timeout"), problems)

    def test_the_edits_of_a_bootstrap_script_survive_a_retry(self):
        self.start(mode="embedded")
        self.patch("starburst_node.catalog_files.remove_caches_of_others")
        self.patch("starburst_node.catalog_files.path", return_value=self.home)
        first, second = (f"[{name}]|connector.name=hive|!s3|" for name in "ab")
        self.after_a_minute(first)
        edited = catalog_files.Loaded.load(self.home).texts["a"] + "hive.security=read-only\n"
        self.patch("starburst_node.system.files.read_as", side_effect=[edited])
        self.after_a_minute(first + second, CREATE="no answer within a minute")
        self.after_a_minute(first + second)
        self.assertRegex("\n".join(self.statements), 'CREATE CATALOG "a" .*CACHE_SHARE_2.*read-only')

    def test_a_draining_worker_does_not_count(self):
        for state, counts in [("ACTIVE", True), ("SHUTTING_DOWN", False)]:
            port = self.serve({"/v1/announce": ["http://127.0.0.1:8080"], "/v1/info/state": f'"{state}"'})
            self.assertEqual(Trino(CLUSTER.engine, "", "", port, "").has_active_worker("localhost"), counts)
