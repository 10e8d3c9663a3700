package io.spirula.rgw.policy;

import java.util.regex.Pattern;

/** Tells the policy condition keys that the gateway sets from those that only AWS sets, and from misspelled ones. */
final class ConditionKeys {
    /** The gateway's support for a condition key. */
    enum Support {
        SUPPORTED,

        /** AWS may set the key, so the gateway cannot know whether a condition with the key would hold. */
        UNSUPPORTED,
        MISSPELLED
    }

    /** The last key is the subject of a web identity's session, after {@code jwt} or the provider's address. */
    private static final Pattern OF_REQUESTS = anyOf("""
            aws:(CurrentTime|EpochTime|Referer|ResourceAccount|SecureTransport|UserAgent|userid|username)
            aws:Principal(Account|Arn|IsAWSService|Type|Tag/.+) aws:Source(Account|Arn|Ip) sts:authentication
            s3:(authType|delimiter|if-match|if-none-match|max-keys|prefix|signatureAge|signatureversion|VersionId)
            s3:(ExistingObjectTag/.+|ObjectCreationOperation|RequestObjectTag(Keys|/.+)|ResourceAccount|x-amz-.+)
            s3:object-lock-(legal-hold|mode|remaining-retention-days|retain-until-date)
            aws:(TokenIssueTime|ViaAWSService) kms:(CallerAccount|EncryptionContext(Keys|:.+)|ViaService)
            s3:TlsVersion sts:TransitiveTagKeys
            jwt:(email|preferred_username) (?!aws:|iam:|s3:|sns:|sts:)[^:]+:sub
            """);

    /** The condition keys of AssumeRole requests, including OIDC claims, which begin with the provider's address. */
    private static final Pattern OF_ASSUME_ROLE = anyOf("""
            sts:(ExternalId|RoleSessionName) aws:TagKeys aws:RequestTag/.+ (aws|iam):ResourceTag/.+
            (?!aws:|iam:|s3:|sns:|sts:)[^:]+:.+
            """);

    /** The other global keys and keys of S3 in AWS's reference, and all keys of other services. */
    private static final Pattern UNSUPPORTED = anyOf("""
            aws:(AssumedRoot|CalledVia(AWSMCP|First|Last)?|ChatbotSourceArn|Ec2InstanceSource(PrivateIPv4|Vpc))
            aws:(FederatedProvider|IsMcpServiceAction|MultiFactorAuth(Age|Present)|PrincipalServiceName(sList)?)
            aws:(Principal|Resource|Source|Vpce)Org(ID|Paths) aws:(RequestedRegion|(Request|Resource)Tag/.+|TagKeys)
            aws:Source(Identity|Owner|Vpc|VpcArn|Vpce) aws:(ViaAWSMCPService|VpcSourceIp|VpceAccount)
            s3:AccessGrant(Scope|sInstanceArn|sLocationScope) s3:AccessPoint(NetworkOrigin|Tag/.+) s3:BucketTag/.+
            s3:DataAccessPoint(Account|Arn) s3:(Existing|Request)Job(Operation|Priority) s3:JobSuspendedCause
            s3:(annotation-prefix|deliverySourceArn|destinationRegion|InventoryAccessibleOptionalFields)
            s3:(isReplicationPauseRequest|LocationConstraint|logType|max-annotation-results)
            s3:(object-lock-event-hold(-duration-days)?|resourceArnBeingAuthorized)
            (?!aws:|s3:)[^:\\s]+:.+
            """);

    private ConditionKeys() {}

    private static Pattern anyOf(String words) {
        return Pattern.compile(words.strip().replaceAll("\\s+", "|"), Pattern.CASE_INSENSITIVE);
    }

    /** Classifies a key of a statement. {@code ofSessions} says that the statement applies only to actions of STS. */
    static Support support(String key, boolean ofSessions) {

        if (OF_REQUESTS.matcher(key).matches()
                || ofSessions && OF_ASSUME_ROLE.matcher(key).matches()) {
            return Support.SUPPORTED;
        }
        return UNSUPPORTED.matcher(key).matches() ? Support.UNSUPPORTED : Support.MISSPELLED;
    }
}
