"""A Kafka cluster for tests, with faults. `start` runs one; in pytest, use the fixture `samsa`."""

from ._control import ControlError, Samsa
from ._process import SamsaError, start

__all__ = ["ControlError", "Samsa", "SamsaError", "start"]
