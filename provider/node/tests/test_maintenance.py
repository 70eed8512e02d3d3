"""Which tables are maintained when, and what maintenance gives way to."""

import json
import sqlite3
from contextlib import closing
from dataclasses import replace
from unittest import mock

from starburst_node.errors import NodeError
from starburst_node.maintenance import entries, tables
from starburst_node.maintenance.rounds import MOST_CANCELS, Round, State
from starburst_node.maintenance.session import GiveWayError, Session, StopError
from starburst_node.maintenance.tables import Table
from starburst_node.own_queries import QueryError
from starburst_node.render import grants
from starburst_node.watch import maintenance
from tests.world import CLUSTER, COORDINATOR, OnNode, workers_group

ORDERS = Table("lake", "sales", "orders")
[ALL] = entries.parse('[{"tables": "lake.*.*"}]')
CLEANING = replace(ALL, expire_days=7, orphan_days=7)
FOLDER = f"s3://bucket/orders-{'0' * 32}"


class Entries(OnNode):
    def test_a_schedule_can_span_midnight(self):
        clock = self.patch("time.time")
        for schedule, open_hours in [("", [0, 4, 5, 22]), ("22:00-05:00", [0, 4, 22]), ("04:00-22:00", [4, 5])]:
            found = []
            for hour in (0, 4, 5, 22):
                clock.return_value = hour * 3600
                found += [hour] if replace(ALL, schedule=schedule).is_open() else []
            self.assertEqual(found, open_hours, schedule)

    def test_a_list_that_the_provider_would_refuse_is_refused(self):
        for more in [{"removeOrphansAfterDays": 1}, {"expireSnapshotsAfterDays": "9"}, {"schedule": "3"}, {"a": 1}]:
            self.assertRaises(NodeError, entries.parse, json.dumps([{"tables": "a.b.c", **more}]))

    def test_nobody_can_impersonate_the_user(self):
        rules = grants.with_maintenance_user({"impersonation": [{"new_user": ".*"}]})
        self.assertEqual(rules, {"impersonation": [mock.ANY, {"new_user": ".*"}]})
        self.assertIs(rules["impersonation"][0]["allow"], False)


class Rounds(OnNode):
    def setUp(self):
        super().setUp()
        self.answers = {
            "'lakehouse'": [],
            "system.metadata.catalogs": [["lake"]],
            "SHOW SCHEMAS": [["sales"], ["system"]],
            "iceberg_tables": [["orders"]],
            "UNION ALL": [[100.0]],
            "parent_id IS NULL": [],
            "content = 2": [],
            "$snapshots": [[9, 100.0, None]],
            "SHOW COLUMNS": [["content"]],
            "$files": [[0, ["a"], 1]],
            "$all_entries": [],
            "$metadata_log_entries": [[f"{FOLDER}/metadata/1.json"]],
            "$properties": [],
        }
        self.states, self.change = {}, mock.Mock()

    def read(self, sql):
        answer = next(rows for part, rows in self.answers.items() if part in sql)
        if isinstance(answer, Exception):
            raise answer
        return answer() if callable(answer) else answer

    def statements(self, entry=ALL, has_guard=True):
        self.change.reset_mock()
        session = mock.Mock(read=self.read, change=self.change)
        Round(session, [entry], self.states, lambda _: False, has_folder_guard=has_guard).run()
        return [call.args[2].split("EXECUTE ")[1].partition("(")[0] for call in self.change.call_args_list]

    def test_a_table_is_looked_at_again_only_after_a_commit(self):
        self.assertEqual([self.statements(), self.statements()], [["optimize"], []])
        self.answers["$snapshots"] = [[10, 200.0, None]]
        self.assertEqual(self.statements(), ["optimize"])

    def test_a_table_that_gave_way_is_next_and_one_that_failed_waits(self):
        self.change.side_effect = GiveWayError("busy")
        self.assertEqual([self.statements(), self.statements()], [["optimize"], ["optimize"]])
        self.assertEqual((self.states[ORDERS].waits, self.states[ORDERS].problem), ("busy", ""))
        self.change.side_effect = QueryError("denied")
        self.assertEqual([self.statements(), self.statements()], [["optimize"], []])
        self.assertEqual(self.states[ORDERS].problem, "denied")

    def test_files_are_deleted_once_a_day(self):
        self.assertEqual(self.statements(CLEANING), ["optimize", "expire_snapshots", "remove_orphan_files"])
        self.assertEqual(self.statements(CLEANING), [])

    def test_a_snapshot_that_was_current_within_the_days_stays(self):
        for age, seconds in [(None, 7 * 86400), (100.0, 7 * 86400), (30 * 86400.0, 30 * 86400 + 900)]:
            self.answers["UNION ALL"] = [[age]]
            self.assertIn(f"'{seconds}s'", tables.expiry(self.read, ORDERS, 7))

    def test_nothing_expires_while_the_log_does_not_show_what_was_replaced(self):
        def read(sql):
            if "UNION ALL" in sql:
                return [[None]]
            return database.execute(sql.replace('"lake"."sales".', "").replace("current_timestamp", "0")).fetchall()

        # Days from now. A rollback before the last commit would leave no trace among the snapshots.
        for commits, log_start, expires in [
            ([(None, -30), (1, -20), (None, -1)], -0.5, False),
            ([(None, -30), (1, -20), (None, -1)], -1, False),
            ([(None, -30), (1, -20), (None, -1)], -2, True),
            ([(None, -30), (1, -20), (None, -8)], -0.5, True),
            ([(None, -30), (1, -20), (1, -1)], -0.5, True),
            ([(None, -3), (1, -2), (None, -1)], -0.5, True),
        ]:
            with self.subTest(commits=commits, log_start=log_start), closing(sqlite3.connect(":memory:")) as database:
                database.create_function("to_unixtime", 1, lambda days: days * 86400)
                database.execute('CREATE TABLE "orders$snapshots" (parent_id, committed_at)')
                database.executemany('INSERT INTO "orders$snapshots" VALUES (?, ?)', commits)
                database.execute(f'CREATE TABLE "orders$metadata_log_entries" AS SELECT {log_start} AS timestamp')
                if expires:
                    self.assertIn("expire_snapshots", tables.expiry(read, ORDERS, 7))
                else:
                    self.assertRaisesRegex(NodeError, "max-previous-versions", tables.expiry, read, ORDERS, 7)

    def test_a_table_keeps_what_the_entry_of_its_other_name_keeps(self):
        self.answers["system.metadata.catalogs"] = [["lake"], ["etl"]]
        listed = entries.parse('[{"tables": "lake.sales.*"}, {"tables": "*.*.*", "expireSnapshotsAfterDays": 7}]')
        session = mock.Mock(read=self.read, change=self.change)
        Round(session, listed, self.states, lambda _: False, has_folder_guard=True).run()
        self.assertEqual([call for call in self.change.call_args_list if "optimize" not in call.args[2]], [])
        self.assertEqual([state.cleaning_problem for state in self.states.values()], ["", ""])

    def test_equality_deletes_that_may_be_misread_are_not_compacted(self):
        self.answers["content = 2"] = [[1]]
        for kind, expected in [("bigint", ["optimize"]), ("row(id bigint)", [])]:
            self.answers["SHOW COLUMNS"], self.states = [["key", kind]], {}
            self.assertEqual(self.statements(), expected)
        self.assertIn("equality deletes", self.states[ORDERS].problem)

    def test_no_file_is_deleted_that_another_table_may_have(self):
        usual = self.answers
        for changed, has_guard, deletions in [
            ({"$properties": [["gc.enabled", "false"]]}, True, []),
            ({"$all_entries": [["s3://bucket/of-hive/file"]]}, True, []),
            ({"iceberg_tables": [["orders"], ["copy"]]}, True, []),
            ({"$metadata_log_entries": QueryError("unreadable")}, True, []),
            ({"$metadata_log_entries": [["s3://bucket/orders/metadata/1.json"]]}, True, ["expire_snapshots"]),
            ({}, False, ["expire_snapshots"]),
            ({"'lakehouse'": [["house"]]}, True, ["expire_snapshots"]),
        ]:
            self.answers, self.states = usual | changed, {}
            self.assertEqual([one for one in self.statements(CLEANING, has_guard) if one != "optimize"], deletions)
            self.assertTrue(self.states[ORDERS].cleaning_problem, changed)

    def test_no_file_is_deleted_where_another_table_writes_its_data(self):
        usual = self.answers | {"iceberg_tables": [["orders"], ["guest"]]}
        entry = replace(CLEANING, patterns=["lake", "sales", "orders"])
        for key, location, deletions in [
            ("write.data.path", f"{FOLDER}/data/guest", 0),
            ("write.data.path", f"{FOLDER}/data/".replace("s3:", "s3a:"), 0),
            ("write.object-storage.path", f"{FOLDER}/metadata", 0),
            ("write.folder-storage.path", f"{FOLDER}/", 0),
            ("write.data.path", f"{FOLDER}/data-of-guest", 2),
            ("write.data.path", "s3://bucket", 2),
            ("comment", f"{FOLDER}/data/guest", 2),
        ]:
            of_guest = {
                "guest$metadata_log_entries": [["s3://bucket/guest/metadata/1.json"]],
                "guest$properties": [[key, location]],
            }
            self.answers, self.states = of_guest | usual, {}
            self.assertEqual(len(self.statements(entry)), 1 + deletions, location)
            self.assertEqual("lake.sales.guest" in self.states[ORDERS].cleaning_problem, not deletions)

    def test_a_data_location_in_its_own_folder_is_no_problem_under_two_names(self):
        self.answers["system.metadata.catalogs"] = [["lake"], ["etl"]]
        self.answers["$properties"] = [["write.data.path", f"{FOLDER}/data/new"]]
        self.assertEqual(self.statements(CLEANING), ["optimize", "expire_snapshots", "remove_orphan_files"])

    def test_a_table_of_the_same_name_is_a_copy_unless_it_has_the_same_commit(self):
        usual = self.answers | {"system.metadata.catalogs": [["lake"], ["old"]]}
        for version, deletions in [(1, 2), (0, 0)]:
            of_old = {'"old"."sales"."orders$metadata_log_entries"': [[f"{FOLDER}/metadata/{version}.json"]]}
            self.answers, self.states = of_old | usual, {}
            self.assertEqual(len(self.statements(CLEANING)), 1 + deletions)

    def test_a_table_that_is_dropped_meanwhile_is_no_problem(self):
        listings = iter([[["orders"], ["tmp"]]] * 2)
        self.answers = {'"tmp$': QueryError("not found")} | self.answers
        self.answers["iceberg_tables"] = lambda: next(listings, [["orders"]])
        self.assertEqual(self.statements(CLEANING), ["optimize", "expire_snapshots", "remove_orphan_files"])
        self.assertEqual(list(self.states), [ORDERS])

    def test_a_compaction_that_never_gets_its_turn_is_a_problem(self):
        self.change.side_effect = GiveWayError("busy")
        self.assertEqual(sum(len(self.statements()) for _ in range(2 * MOST_CANCELS)), MOST_CANCELS)
        self.assertIn("again and again, because busy", self.states[ORDERS].problem)

    def test_a_failed_batch_does_not_hold_up_the_next(self):
        self.answers |= {"SHOW COLUMNS": [["partition"]], "$partition": [["n=1"]]}
        self.answers["$files"] = [[1, ["a"], 1], [0, ["b"], 1]]
        self.change.side_effect = [QueryError("too many writers"), None]
        self.assertEqual(self.statements(), ["optimize", "optimize"])
        self.assertEqual(self.states[ORDERS].problem, "too many writers")

    def test_a_catalog_that_is_down_has_a_problem_until_it_is_back(self):
        usual = self.answers
        self.answers = usual | {"SHOW SCHEMAS": QueryError("down")}
        self.statements()
        self.assertIn("down", self.states[Table("lake", "", "")].problem)
        self.answers = usual
        self.statements()
        self.assertEqual(list(self.states), [ORDERS])

    def test_batches_are_limited_by_partitions_bytes_and_partitioning(self):
        self.answers |= {"SHOW COLUMNS": [["partition"]], "$partition": [["n=1"]]}
        for self.answers["$files"], count in [
            ([[0, ["a", "b"], 1]] * 101, 3),
            ([[0, ["a"], tables.BATCH_BYTES]] * 2, 2),
            ([[1, ["a"], 1], [0, ["b"], 1]], 2),
        ]:
            self.assertEqual(len(list(tables.compactions(self.read, ORDERS))), count)


class GivingWay(OnNode):
    def change(self, **of_query):
        query = {"session": {"user": "ben"}, "query": "", "queryStats": {"blockedReasons": []}} | of_query
        queries = mock.Mock(rows=lambda _, check, *__: check())
        queries.trino.open_queries.return_value = [query]
        Session(queries, str, str, bool).change(ORDERS, ALL, "ALTER")

    def test_it_yields_to_memory_and_to_changes_of_its_table(self):
        self.change(queryType="INSERT", query="INSERT INTO orders VALUES 1")
        self.change(queryType="MERGE", query="MERGE INTO other")
        for of_query in [
            {"queryType": "MERGE", "query": "MERGE INTO sales.ORDERS"},
            {"queryType": "DELETE", "query": "EXECUTE a", "preparedQuery": "DELETE FROM orders"},
            {"queryStats": {"blockedReasons": ["WAITING_FOR_MEMORY"]}},
        ]:
            self.assertRaises(GiveWayError, self.change, **of_query)

    def test_no_statement_starts_without_workers_or_during_a_drain(self):
        queries = mock.Mock(rows=mock.Mock(side_effect=lambda _, check, *__: check() or []))
        queries.trino.engine = CLUSTER.engine
        self.patch("starburst_node.paths.LOGS", new=self.home)
        detail = {"ResourceStatus": "", "Metadata": json.dumps({"Maintenance": '[{"tables": "lake.*.*"}]'})}
        self.aws.answers["describe-stack-resource"] = {"StackResourceDetail": detail}
        duty = maintenance.Maintenance(self.node, COORDINATOR, queries, lambda: True)
        duty.read_list()
        for has_worker, draining, waits in [(False, 0, True), (True, 1, True), (True, 0, False)]:
            queries.trino.has_active_worker.return_value = has_worker
            self.aws.answers["describe-auto-scaling-groups"] = workers_group(draining=draining)
            self.assertEqual(isinstance(duty.work().seen, StopError), waits)
            report = (self.home / "maintenance.log").read_text().splitlines()[-1]
            self.assertEqual(bool(json.loads(report)["waits"]), waits)

    def test_a_new_list_deletes_nothing_for_three_hours(self):
        clock, started = self.patch("time.monotonic"), self.patch("starburst_node.watch.maintenance.Round")
        self.patch("starburst_node.paths.LOGS", new=self.home)
        duty = maintenance.Maintenance(self.node, COORDINATOR, mock.Mock(), lambda: True)
        for hour, pattern, may_delete in [
            (0, "a.*.*", False),
            (2, "a.*.*", False),
            (3, "a.*.*", True),
            (4, "*.*.*", False),
        ]:
            metadata = json.dumps({"Maintenance": json.dumps([{"tables": pattern}])})
            self.aws.answers["describe-stack-resource"] = {
                "StackResourceDetail": {"ResourceStatus": "", "Metadata": metadata}
            }
            clock.return_value = hour * 3600
            duty.read_list()
            duty.work()
            self.assertEqual(started.call_args.kwargs["may_delete"], may_delete, hour)


class Report(OnNode):
    def test_problems_stay_in_a_report_that_is_cut(self):
        states = {Table("lake", "sales", f"t{number}"): State(checked=1.5) for number in range(10_000)}
        line = maintenance.report(states | {Table("z", "z", "z"): State(problem="denied")}, "", "")
        shown = json.loads(line)
        self.assertLess(len(line), 250_000)
        self.assertEqual(shown["tables"][0], {"table": "z.z.z", "problem": "denied"})
        self.assertEqual(len(shown["tables"]) + shown["omitted"], 10_001)
