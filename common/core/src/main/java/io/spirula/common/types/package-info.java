/**
 * Small value types that all modules share: names, addresses, epochs, versions, and ids of placement groups and
 * objects. Imports only encoding.
 */
package io.spirula.common.types;
