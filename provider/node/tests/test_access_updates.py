"""The order in which an update reaches the access list, the coordinators' role and Trino."""

import json
from dataclasses import replace
from unittest import mock

from starburst_node.access_list import AccessList
from starburst_node.errors import NodeError
from starburst_node.watch.access import Access
from tests.world import COORDINATOR, OnNode

OLD = AccessList(revision="1", permissions="ada")
NEW = AccessList(revision="2", permissions="ada,ben")


class NewSecret(OnNode):
    def setUp(self):
        super().setUp()
        self.clock = self.patch("time.monotonic", return_value=1000)
        self.files = self.patch("starburst_node.watch.access.AccessFiles").return_value
        self.files.take.return_value = []
        self.access = Access(self.node, COORDINATOR, mock.Mock())
        self.set_role("CREATE_COMPLETE", OLD)
        self.assertTrue(self.applies(OLD))

    def set_role(self, status, listed):
        detail = {"ResourceStatus": status, "Metadata": json.dumps({"Reads": listed.permissions})}
        self.aws.answers["describe-stack-resource"] = {"StackResourceDetail": detail}

    def applies(self, listed):
        self.files.reset_mock()
        self.files.read_list.return_value = listed
        self.access.take_list()
        return self.files.take.called

    def test_it_is_read_only_after_the_role_is_updated(self):
        self.assertFalse(self.applies(NEW))
        self.set_role("UPDATE_IN_PROGRESS", NEW)
        self.assertFalse(self.applies(NEW))
        self.set_role("UPDATE_COMPLETE", NEW)
        self.assertTrue(self.applies(NEW))

    def test_wait_for_the_role_times_out_after_a_minute(self):
        self.assertFalse(self.applies(NEW))
        self.clock.return_value += 60
        self.assertTrue(self.applies(NEW))

    def test_a_stack_without_its_own_role_does_not_wait(self):
        self.aws.answers["describe-stack-resource"] = NodeError("Resource Role does not exist")
        self.assertTrue(self.applies(NEW))

    def test_a_list_that_needs_no_new_permission_does_not_wait(self):
        self.aws.calls.clear()
        self.assertTrue(self.applies(replace(OLD, grants="[]")))
        self.assertTrue(self.applies(replace(OLD, permissions="")))
        self.assertEqual(self.aws.requests("describe-stack-resource"), [])
