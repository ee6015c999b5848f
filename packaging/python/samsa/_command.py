"""The command `samsa`, which runs with the Node that is packed in the wheel."""

import os
import signal
import subprocess
import sys
from pathlib import Path
from typing import NoReturn

_RUNTIME = Path(__file__).with_name("runtime")
_EXECUTABLE = ".exe" if sys.platform == "win32" else ""

COMMAND = (str(_RUNTIME / "node" / f"node{_EXECUTABLE}"), str(_RUNTIME / "bin" / "samsa.js"))


def script() -> NoReturn:
    """The entry point of the installed script. samsa names that script in the commands that it prints."""
    os.environ["SAMSA_LAUNCHER"] = os.path.abspath(sys.argv[0]).removesuffix(_EXECUTABLE) + _EXECUTABLE
    main()


def main() -> NoReturn:
    """Replaces this process by samsa, which thus gets its signals and sets its exit code."""
    command = [*COMMAND, *sys.argv[1:]]
    if sys.platform == "win32":
        # Windows cannot replace a process. Its console sends Ctrl-C to samsa too, which then stops cleanly.
        for each in (signal.SIGINT, signal.SIGBREAK):
            signal.signal(each, lambda *_: None)
        sys.exit(subprocess.call(command))
    os.execv(command[0], command)
