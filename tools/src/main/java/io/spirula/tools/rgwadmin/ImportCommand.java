package io.spirula.tools.rgwadmin;

import io.spirula.common.aws.AwsCredentials;
import io.spirula.common.aws.AwsRequestSigner;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.RgwConf;
import io.spirula.common.env.Futures;
import io.spirula.common.http.client.UrlAuthority;
import io.spirula.rgw.daemon.RootKey;
import io.spirula.rgw.imports.bucket.S3Import;
import io.spirula.rgw.imports.bucket.SourceServer;
import io.spirula.rgw.storage.User;
import io.spirula.tools.CommandFailed;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The command {@code bucket import}. The source's keys come from the environment, as for AWS's own tools. */
final class ImportCommand {
    static final String NAME = "bucket import";

    private static final String ACCESS_KEY = "AWS_ACCESS_KEY_ID";
    private static final String SECRET_KEY = "AWS_SECRET_ACCESS_KEY";
    private static final String TOKEN = "AWS_SESSION_TOKEN";
    private static final String REGION = "AWS_REGION";
    private static final String DEFAULT_REGION = "AWS_DEFAULT_REGION";

    static final String KEYS_ADVICE = "the other server's keys belong in the variables " + ACCESS_KEY + " and "
            + SECRET_KEY + "; with the suffix _FILE, these name files";

    private ImportCommand() {}

    /** Returns the variables that the command uses, with the contents of the files that they name. */
    static Map<String, String> variables(Map<String, String> environment) {
        Map<String, String> used = new TreeMap<>();
        for (String name : List.of(ACCESS_KEY, SECRET_KEY, TOKEN, REGION, DEFAULT_REGION)) {
            String value = RootKey.value(environment, name);
            if (value != null && !value.isEmpty()) {
                if (value.chars().anyMatch(Character::isISOControl)) {
                    throw new ConfigException(name + " has a control character");
                }
                used.put(name, value);
            }
        }
        return used;
    }

    static void run(AdminInvocation session) {
        long timeout = session.parameters().duration("timeout-sec", Duration.ofSeconds(1), 60);
        SourceServer source = new SourceServer(
                UrlAuthority.endpoint(session.required("url"))
                        .orElseThrow(() ->
                                CommandFailed.invalid("ERROR: --url must have the form " + UrlAuthority.ENDPOINT_FORM)),
                signer(session),
                Duration.ofSeconds(inRange("timeout-sec", timeout, 86_400)),
                session.config().get(RgwConf.RGW_VERIFY_SSL));
        S3Import.Options options = new S3Import.Options(
                owner(session),
                session.text("prefix"),
                inRange("max-concurrent-ios", session.number("max-concurrent-ios", 16), 64),
                tagCheck(session),
                session.parameters().isOn("remove-deleted"),
                session.isForced());
        try (S3Import run = new S3Import(source, session.zone(), options, session.out(), session.err())) {
            boolean complete = session.has("bucket") || session.has("source-bucket")
                    ? run.importBucket(
                            session.required(session.has("source-bucket") ? "source-bucket" : "bucket"),
                            session.required("bucket"))
                    : run.importAll();
            run.printLimits();
            if (!complete) {
                throw new CommandFailed(1);
            }
        }
    }

    private static S3Import.TagCheck tagCheck(AdminInvocation session) {
        boolean isThorough = session.parameters().isOn("check-objects");
        if (!session.parameters().isOn("only-new")) {
            return isThorough ? S3Import.TagCheck.EACH_VERSION : S3Import.TagCheck.LISTING;
        }
        if (isThorough) {
            throw CommandFailed.invalid("ERROR: --only-new and --check-objects exclude each other");
        }
        return S3Import.TagCheck.NONE;
    }

    private static AwsRequestSigner signer(AdminInvocation session) {
        return new AwsRequestSigner(credentials(session), region(session, "us-east-1"), "s3");
    }

    /** Returns the keys for another S3 server. */
    static AwsCredentials credentials(AdminInvocation session) {
        Map<String, String> variables = variables(session.environment());
        String accessKey = variables.get(ACCESS_KEY);
        String secretKey = variables.get(SECRET_KEY);
        if (accessKey == null || secretKey == null) {
            throw CommandFailed.invalid("ERROR: " + KEYS_ADVICE);
        }
        return new AwsCredentials(accessKey, secretKey, variables.get(TOKEN));
    }

    static String region(AdminInvocation session, String otherwise) {
        Map<String, String> variables = variables(session.environment());
        return variables.getOrDefault(REGION, variables.getOrDefault(DEFAULT_REGION, otherwise));
    }

    /** Returns the user that {@code --uid} names, or the IAM account that owns the buckets of that user. */
    static User owner(AdminInvocation session) {
        session.required("uid");
        User user = user(session, session.parameters().user());
        String account = user.account();
        return account == null ? user : user(session, account);
    }

    private static User user(AdminInvocation session, String id) {
        return CommandFailed.found(Futures.await(session.metadata().users().find(id)), "ERROR: there is no user " + id);
    }

    private static int inRange(String option, long value, int max) {
        if (value < 1 || value > max) {
            throw CommandFailed.invalid("ERROR: --" + option + " must be between 1 and " + max);
        }
        return (int) value;
    }
}
