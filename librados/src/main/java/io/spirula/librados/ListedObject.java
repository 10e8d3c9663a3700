package io.spirula.librados;

import io.spirula.common.encoding.Bytes;

/**
 * An object in a listing.
 *
 * @param namespace the object's namespace
 * @param name the object's name
 * @param locatorKey the key by which the object is placed; empty if it is placed by its name
 */
public record ListedObject(Bytes namespace, Bytes name, Bytes locatorKey) {}
