"""Adds the runtime that `npm run dist` has prepared to the wheel, and marks the wheel with its platform."""

import os
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class RuntimeHook(BuildHookInterface):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        build_data["force_include"][os.environ["SAMSA_RUNTIME"]] = "samsa/runtime"
        build_data["tag"] = f"py3-none-{os.environ['SAMSA_PLATFORM_TAG']}"
        build_data["pure_python"] = False
