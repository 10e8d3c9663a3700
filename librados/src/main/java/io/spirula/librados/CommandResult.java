package io.spirula.librados;

import io.spirula.common.encoding.Bytes;

/**
 * The result of a command.
 *
 * @param code 0, or a negative errno
 * @param status a message for people, often empty
 * @param output the command's data, such as JSON
 */
public record CommandResult(int code, String status, Bytes output) {
    /**
     * {@return this result if the command succeeded} Otherwise throws a RadosException with its status.
     *
     * @throws RadosException with the command's error number
     */
    public CommandResult orThrow() {
        if (code < 0) {
            throw RadosException.of(-code, status);
        }
        return this;
    }
}
