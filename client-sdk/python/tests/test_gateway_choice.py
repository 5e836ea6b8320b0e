"""Calls with a timeout of one second reach the only healthy gateway, whatever the others do."""

import itertools
import unittest
from unittest import mock

from ledgerline_client._gateway_choice import GatewayChoice

HEALTHY = 0


def call(choice: GatewayChoice, seconds_to_fail: tuple[float, ...]) -> bool:
    gateway, remaining = choice.preferred, 1.0
    while gateway != HEALTHY:
        seconds = seconds_to_fail[gateway - 1]
        if seconds >= remaining:
            choice.record_abandoned(gateway, remaining)
            return False
        gateway = choice.record_failure(gateway, seconds, is_first=remaining == 1.0)
        remaining -= seconds
    return True


class GatewayChoiceTest(unittest.TestCase):
    def test_an_old_failure_does_not_exclude_a_gateway(self) -> None:
        for faults in itertools.product((0.001, 0.4, 0.6, 60.0), repeat=3):
            with self.subTest(faults), mock.patch("time.monotonic", side_effect=itertools.count(1)):
                choice = GatewayChoice(4)
                choice.record_abandoned(HEALTHY, 2.0)
                self.assertTrue(any(call(choice, faults) for _ in range(10)))
