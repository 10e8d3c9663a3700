"""The paths of the checkout and of the distribution that the programs run."""
import os

CHECKOUT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.realpath(__file__))))
HOME = os.path.abspath(os.environ.get("SPIRULA_HOME") or f"{CHECKOUT}/tools/target/spirula")
BIN = f"{HOME}/bin"
# The Java clients of the packages io.spirula.it.bench and io.spirula.it.thrash.
CLASSES = f"{CHECKOUT}/it/system/target/classes"
