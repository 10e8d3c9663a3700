package io.spirula.rbd;

/**
 * A range of an image in a diff.
 *
 * @param offset its start in bytes
 * @param length its length in bytes, at most the image's object size
 * @param hasData false if the range is known to have only zeros now, so that it need not be read
 */
public record Extent(long offset, int length, boolean hasData) {}
