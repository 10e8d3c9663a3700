/** Tests of the library and the command for disk images, alone and beside librbd. */
@org.jspecify.annotations.NullMarked
package io.spirula.it.image;
