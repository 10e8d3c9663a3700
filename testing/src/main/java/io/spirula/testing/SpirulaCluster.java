package io.spirula.testing;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Provides an {@link InProcessCluster} for JUnit tests. On a class, all tests share one; on a method, the test has a
 * separate one. Tests take it, or a {@link io.spirula.librados.Rados} connected to it as {@code client.admin}, as
 * parameters.
 *
 * <pre>{@code
 * @SpirulaCluster(osds = 3)
 * class MyTest {
 *     @Test
 *     void keepsWhatWasWritten(Rados rados) { ... }
 * }
 * }</pre>
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@ExtendWith(SpirulaExtension.class)
public @interface SpirulaCluster {
    int osds() default 3;

    /** Sets the number of metadata servers, which a test of file systems or subvolumes needs. */
    int mds() default 0;

    /** Sets the authentication: {@code cephx} or {@code none}. */
    String auth() default "cephx";

    /** Sets options of Ceph's configuration, each as {@code name = value}. */
    String[] options() default {};
}
