/** What a disk's SMART data says about its health. Nothing here touches a disk. */
@org.jspecify.annotations.NullMarked
package io.spirula.common.device;
