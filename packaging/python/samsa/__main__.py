"""`python -m samsa` is the command `samsa`."""

from ._command import main

main()
