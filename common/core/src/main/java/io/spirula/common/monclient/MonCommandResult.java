package io.spirula.common.monclient;

import io.spirula.common.encoding.Bytes;

/**
 * The reply to a monitor command.
 *
 * @param code 0, or a negative errno
 * @param status the message for people (Ceph: outs), often empty on success
 * @param output the command's output (Ceph: outbl)
 */
public record MonCommandResult(int code, String status, Bytes output) {}
