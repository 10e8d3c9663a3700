/** Tests with the Linux kernel's clients, in an emulated guest. */
package io.spirula.it.kernel;
