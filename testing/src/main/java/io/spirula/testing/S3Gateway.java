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
 * separate one. Tests take its {@link S3Endpoint} as a parameter, or the {@link EmbeddedGateway} to advance its clock,
 * inject faults and inspect requests. {@link EmbeddedGateway.Builder} says which values are valid.
 *
 * <pre>{@code
 * @S3Gateway(buckets = "reports")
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
public @interface S3Gateway {
    /** {@return the names of empty buckets, which the first user owns} */
    String[] buckets() default {};

    /** {@return the names of further buckets, with versioning enabled} */
    String[] versionedBuckets() default {};

    /** {@return the first user's access key} */
    String accessKey() default EmbeddedGateway.ACCESS_KEY;

    /** {@return the first user's secret key} */
    String secretKey() default EmbeddedGateway.SECRET_KEY;

    /** {@return further users, whose keys {@link EmbeddedGateway#endpoint(String)} has} */
    User[] users() default {};

    /** {@return roles that all users may assume through STS} */
    Role[] roles() default {};

    /** {@return the text of a provisioning file, as for {@link EmbeddedGateway.Builder#provisioning(String)}} */
    String provisioning() default "";

    /** {@return the path of a provisioning file from the root of the class path, in place of {@link #provisioning}} */
    String provisioningResource() default "";

    /** {@return the only key ids that SSE-KMS accepts; none to accept all} */
    String[] kmsKeys() default {};

    /** {@return the region that all buckets report} */
    String region() default EmbeddedGateway.REGION;

    /** {@return the port; 0 for a free one} */
    int port() default 0;

    /** {@return whether to serve HTTPS, for which clients need {@link EmbeddedGateway#trustManagers}} */
    boolean tls() default false;

    /** A user with the ARN {@code arn:aws:iam::RGW00000000000000001:user/NAME}. */
    @Target({})
    @Retention(RetentionPolicy.RUNTIME)
    @interface User {
        /** {@return the user's name} */
        String name();

        /** {@return an identity policy in JSON; empty for a user who has only the rights that buckets grant} */
        String policy() default "";

        /** {@return the access key; empty for {@code NAME-access-key}} */
        String accessKey() default "";

        /** {@return the secret key; empty for {@code NAME-secret-key}} */
        String secretKey() default "";
    }

    /** A role with the ARN {@code arn:aws:iam::RGW00000000000000001:role/NAME}. */
    @Target({})
    @Retention(RetentionPolicy.RUNTIME)
    @interface Role {
        /** {@return the role's name} */
        String name();

        /** {@return an identity policy in JSON} */
        String policy();
    }
}
