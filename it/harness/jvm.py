"""Builds the commands that start the Java clients of it/system."""
from .paths import CLASSES, HOME

NO_LOGGING = ["-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider", "-Dslf4j.internal.verbosity=ERROR"]


def java_command(main_class, *options, with_tests=False):
    """Returns the command that runs a class below io.spirula.it with the distribution's JDK and libraries."""
    with open(f"{HOME}/lib/jdk") as f:
        java = f"{f.read().strip()}/bin/java"
    classes = f"{CLASSES}:{CLASSES}/../test-classes" if with_tests else CLASSES
    return [java, *options, "-cp", f"{classes}:{HOME}/lib/*", f"io.spirula.it.{main_class}"]
