package io.spirula.librados;

import io.spirula.common.encoding.Bytes;
import java.util.function.Function;

/**
 * The handle of one step of a {@link ReadOperation} or a {@link WriteOperation}. Pass it to {@link OperationResult#get}
 * to obtain the step's result.
 *
 * @param <T> the type of the result
 */
public final class Step<T> {
    final int index;
    final Function<Bytes, T> decode;

    Step(int index, Function<Bytes, T> decode) {
        this.index = index;
        this.decode = decode;
    }
}
