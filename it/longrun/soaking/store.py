"""The interface that all clients have in the soak test."""
from . import content
from .threads import each

# An item of a disk image is a slot of this size, which is also the size of the image's objects.
SLOT_ORDER = 20
SLOT = 1 << SLOT_ORDER


class Store:
    """Holds numbered items. A change is acknowledged as durable when its method returns.

    Subclasses have `replace`, `write`, `remove`, `read`, `items`, `create_snapshot`, `remove_snapshot` and `close`.
    The snapshot None is the current state.
    """

    def put(self, item, seed, length):
        self.replace(item, content.generate(seed, length))

    def put_all(self, puts):
        each(lambda put: self.put(*put), puts)

    def patch(self, item, seed, offset, length):
        self.write(item, offset, content.generate(seed, length))

    def compare(self, item, snapshot, recipe):
        """Describes how an item differs from its recipe, or returns None."""
        return content.difference(self.read(item, snapshot), self.expected(recipe))

    def expected(self, recipe):
        return content.build(recipe)


class SlotStore(Store):
    """A disk image. The rest of an item's slot has zeros."""

    def replace(self, item, data):
        self.remove(item)
        self.write(item, 0, data)

    def expected(self, recipe):
        return (content.build(recipe) or b"").ljust(SLOT, b"\0")

    def items(self, snapshot):
        """Returns None, because an image has no listing."""
