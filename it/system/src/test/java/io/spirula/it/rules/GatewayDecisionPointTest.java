package io.spirula.it.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.spirula.it.support.Tier;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the S3 gateway decides about rights in one place, and that no operation can get around it. */
@Tag(Tier.CI)
class GatewayDecisionPointTest {
    private static final String OPERATION = "(s3[.][a-z]+|iam[.]action)[.].*";

    private static final JavaClasses GATEWAY = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages("io.spirula.rgw");

    /** Returns the classes outside of the policy language that use methods, given as a pattern for Class.method. */
    private static Set<String> usersOf(String methods) {
        Pattern pattern = Pattern.compile(methods);
        return GATEWAY.stream()
                .filter(type -> !type.getPackageName().equals("io.spirula.rgw.policy"))
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(use -> !use.getOriginOwner().equals(use.getTargetOwner()))
                .filter(use -> pattern.matcher(use.getTargetOwner().getSimpleName() + "." + use.getName())
                        .matches())
                .map(use -> use.getOriginOwner().getName().substring("io.spirula.rgw.".length()))
                .collect(Collectors.toSet());
    }

    @Test
    void onlyTheAuthorizerEvaluatesPoliciesAndAcls() {
        assertThat(usersOf("IdentityWithPolicies.(?!<init>|identity|policies|sessionPolicies).*"
                        + "|PolicyDocument.evaluate|AccessControlList.allows|Caller.isAdministrator.*"
                        + "|KeyPermissions.(allows.*|hasFullControl|mask|access)"))
                .containsOnly("operation.Authorizer", "operation.BucketRules", "operation.IdentityRules");
        assertThat(usersOf("(Bucket|Identity)Rules.*")).containsOnly("operation.Authorizer", "operation.BucketRules");
    }

    @Test
    void onlyTheAuthorizerEvaluatesAdminCapabilities() {
        assertThat(usersOf("UserCaps.allow|User.isAdministrator"))
                .containsOnly(
                        "operation.Authorizer",
                        "operation.IdentityRules",
                        // These describe a user, and decide nothing.
                        "iam.Caller",
                        "iam.CallerResolver",
                        "console.GatewayConsole");
    }

    @Test
    void onlyRoutingTablesDeclareRights() {
        assertThat(usersOf("ByLocalTool.<init>")).containsOnly("imports.bucket.ConfigurationImport");
        assertThat(usersOf("RequestAuthorization.declare"))
                .containsOnly(
                        "s3.ContextStages",
                        "iam.action.AwsQueryProtocol",
                        "s3.notification.TopicOperations",
                        "admin.rest.AdminApi",
                        "imports.bucket.ConfigurationImport"); // It has opened the store itself, and has no sender.
    }

    @Test
    void operationsChangeTheStoreOnlyThroughTheirContext() {
        assertThat(usersOf("RequestContext.(metadata|storage)|ObjectStorage.objects"
                        + "|GatewayMetadata.(users|settings|root)|BucketRegistry.update"))
                .filteredOn(name -> name.matches(OPERATION))
                .containsOnly("s3.logging.LogObjectWriter"); // It writes as the logging service.
    }

    @Test
    void operationsGetUsersAndSettingsOnlyFromTheirContext() {
        assertThat(GATEWAY.stream()
                        .filter(type -> type.getName().matches("io[.]spirula[.]rgw[.]" + OPERATION))
                        .flatMap(type -> type.getFields().stream())
                        .filter(field -> field.getRawType().getSimpleName().matches("UserRegistry|NamedDocumentStore"))
                        .map(JavaField::getFullName))
                // It holds the view that one request has passed it.
                .containsOnly("io.spirula.rgw.s3.bucket.ListingCache$PageLoader.users");
    }
}
