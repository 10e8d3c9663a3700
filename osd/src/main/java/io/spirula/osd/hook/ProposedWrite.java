package io.spirula.osd.hook;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.op.ObjectOp;
import java.util.List;

/**
 * A client's request to change an object, as it is shown to an {@link ObjectHook} for approval before it is executed.
 *
 * @param key the object's locator key; empty if the object is placed by its name
 * @param client the name of the client's user, for example {@code client.admin}
 * @param operations the operations with their arguments and data; they take effect together or not at all
 */
public record ProposedWrite(
        String pool, Bytes namespace, Bytes key, Bytes object, String client, List<ObjectOp> operations) {}
