package io.spirula.osd.cls;

import java.time.Duration;

/**
 * The resources that one run of a class method may use. The OSD serves no other client meanwhile, so a method that
 * exceeds its budget ends at its next use of the {@link ClassMethodContext}, and its call fails.
 *
 * @param reads the maximum number of reads of the object
 * @param writes the maximum number of changes of the object
 */
public record ClassMethodLimits(int reads, int writes, Duration time) {
    public static final ClassMethodLimits DEFAULT = new ClassMethodLimits(10_000, 10_000, Duration.ofSeconds(1));
}
