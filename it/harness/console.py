"""The command line, the progress messages and the exit of a program."""
import argparse
import sys
import time

from .checks import Failure


def argument_parser(documentation):
    """Returns a parser whose --help prints a program's docstring as it is written."""
    return argparse.ArgumentParser(description=documentation, formatter_class=argparse.RawDescriptionHelpFormatter)


def say(text):
    """Prints a line with the time of day, by which the event can be found in the daemons' logs."""
    print(f"{time.strftime('%H:%M:%S')} {text}", flush=True)


def run_main(main):
    """Calls a program's main function. A Failure ends the program with its message and exit code 1."""
    try:
        main()
    except Failure as failure:
        sys.exit(f"FAILED: {failure}")
