package io.spirula.testing;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Provides an S3 gateway in memory for JUnit tests. On a class, all tests share one; on a method, the test has a
 * separate one. Tests take its {@link S3Endpoint} as a parameter.
 *
 * <pre>{@code
 * @S3Gateway
 * class MyTest {
 *     @Test
 *     void storesReports(S3Endpoint s3) { ... }
 * }
 * }</pre>
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@ExtendWith(S3GatewayExtension.class)
public @interface S3Gateway {}
