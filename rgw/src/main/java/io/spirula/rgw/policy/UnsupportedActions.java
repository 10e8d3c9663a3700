package io.spirula.rgw.policy;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The actions of AWS that the gateway never performs. A policy may name them, and they match no request. For the
 * services that the gateway implements, a list of their names tells them from misspelled actions. Source: AWS's Service
 * Authorization Reference.
 */
final class UnsupportedActions {
    private static final Set<String> OWN_SERVICES = Set.of("s3", "iam", "sts", "kms", "sns");
    private static final Pattern WELL_FORMED = Pattern.compile("[a-z0-9-]+:[a-z0-9*?_-]+");

    private static final List<String> OF_OWN_SERVICES = Stream.of(
                    names("s3", """
                    AllowVendedLogDeliveryForResource AssociateAccessGrantsIdentityCenter CreateAccessGrant
                    CreateAccessGrantsInstance CreateAccessGrantsLocation CreateAccessPoint
                    CreateAccessPointForObjectLambda CreateBucketMetadataTableConfiguration CreateJob
                    CreateMultiRegionAccessPoint CreateStorageLensGroup DeleteAccessGrant DeleteAccessGrantsInstance
                    DeleteAccessGrantsInstanceResourcePolicy DeleteAccessGrantsLocation DeleteAccessPoint
                    DeleteAccessPointForObjectLambda DeleteAccessPointPolicy DeleteAccessPointPolicyForObjectLambda
                    DeleteBucketMetadataTableConfiguration DeleteJobTagging DeleteMultiRegionAccessPoint
                    DeleteObjectAnnotation DeleteObjectVersionAnnotation DeleteStorageLensConfiguration
                    DeleteStorageLensConfigurationTagging DeleteStorageLensGroup DescribeJob
                    DescribeMultiRegionAccessPointOperation DissociateAccessGrantsIdentityCenter GetAccessGrant
                    GetAccessGrantsInstance GetAccessGrantsInstanceForPrefix GetAccessGrantsInstanceResourcePolicy
                    GetAccessGrantsLocation GetAccessPoint GetAccessPointConfigurationForObjectLambda
                    GetAccessPointForObjectLambda GetAccessPointPolicy GetAccessPointPolicyForObjectLambda
                    GetAccessPointPolicyStatus GetAccessPointPolicyStatusForObjectLambda GetAccountPublicAccessBlock
                    GetAnalyticsConfiguration GetBucketAbac GetBucketMetadataTableConfiguration GetDataAccess
                    GetIntelligentTieringConfiguration GetInventoryConfiguration GetJobTagging GetMetricsConfiguration
                    GetMultiRegionAccessPoint GetMultiRegionAccessPointPolicy GetMultiRegionAccessPointPolicyStatus
                    GetMultiRegionAccessPointRoutes GetObjectAnnotation GetObjectVersionAnnotation
                    GetObjectVersionAnnotationForReplication GetStorageLensConfiguration
                    GetStorageLensConfigurationTagging GetStorageLensDashboard GetStorageLensGroup InitiateReplication
                    ListAccessGrants ListAccessGrantsInstances ListAccessGrantsLocations ListAccessPoints
                    ListAccessPointsForObjectLambda ListCallerAccessGrants ListJobs ListMultiRegionAccessPoints
                    ListObjectAnnotations ListObjectVersionAnnotations ListStorageLensConfigurations
                    ListStorageLensGroups ListTagsForResource ObjectOwnerOverrideToBucketOwner PauseReplication
                    PutAccessGrantsInstanceResourcePolicy PutAccessPointConfigurationForObjectLambda
                    PutAccessPointPolicy PutAccessPointPolicyForObjectLambda PutAccessPointPublicAccessBlock
                    PutAccountPublicAccessBlock PutAnalyticsConfiguration PutBucketAbac
                    PutIntelligentTieringConfiguration PutInventoryConfiguration PutJobTagging PutMetricsConfiguration
                    PutMultiRegionAccessPointPolicy PutObjectAnnotation PutObjectVersionAnnotation
                    PutStorageLensConfiguration PutStorageLensConfigurationTagging ReplicateObjectAnnotation
                    SubmitMultiRegionAccessPointRoutes UntagResource UpdateAccessGrantsLocation
                    UpdateBucketMetadataAnnotationTableConfiguration UpdateBucketMetadataInventoryTableConfiguration
                    UpdateBucketMetadataJournalTableConfiguration UpdateJobPriority UpdateJobStatus
                    UpdateObjectEncryption UpdateStorageLensGroup
                    """), names("iam", """
                    AcceptDelegationRequest AddRoleToInstanceProfile AssociateDelegationRequest ChangePassword
                    CreateAccountAlias CreateDelegationRequest CreateInstanceProfile CreateLoginProfile
                    CreateSAMLProvider CreateServiceLinkedRole CreateServiceSpecificCredential CreateVirtualMFADevice
                    DeactivateMFADevice DeleteAccountAlias DeleteAccountPasswordPolicy DeleteCloudFrontPublicKey
                    DeleteInstanceProfile DeleteLoginProfile DeleteRolePermissionsBoundary DeleteSAMLProvider
                    DeleteSSHPublicKey DeleteServerCertificate DeleteServiceLinkedRole DeleteServiceSpecificCredential
                    DeleteSigningCertificate DeleteUserPermissionsBoundary DeleteVirtualMFADevice
                    DisableOrganizationsRootCredentialsManagement DisableOrganizationsRootSessions
                    DisableOutboundWebIdentityFederation EnableMFADevice EnableOrganizationsRootCredentialsManagement
                    EnableOrganizationsRootSessions EnableOutboundWebIdentityFederation GenerateCredentialReport
                    GenerateOrganizationsAccessReport GenerateServiceLastAccessedDetails GetAccessKeyLastUsed
                    GetAccountAuthorizationDetails GetAccountEmailAddress GetAccountName GetAccountPasswordPolicy
                    GetAccountProperties GetCloudFrontPublicKey GetContextKeysForCustomPolicy
                    GetContextKeysForPrincipalPolicy GetCredentialReport GetDelegationRequest GetHumanReadableSummary
                    GetInstanceProfile GetLoginProfile GetMFADevice GetOrganizationsAccessReport
                    GetOutboundWebIdentityFederationInfo GetRoleTemplateVersion GetSAMLProvider GetSSHPublicKey
                    GetServerCertificate GetServiceLastAccessedDetails GetServiceLastAccessedDetailsWithEntities
                    GetServiceLinkedRoleDeletionStatus ListAccountAliases ListCloudFrontPublicKeys
                    ListDelegationRequests ListInstanceProfileTags ListInstanceProfiles ListInstanceProfilesForRole
                    ListMFADeviceTags ListMFADevices ListOpenIDConnectProviderTags ListOrganizationsFeatures
                    ListPoliciesGrantingServiceAccess ListPolicyTags ListSAMLProviderTags ListSAMLProviders
                    ListSSHPublicKeys ListSTSRegionalEndpointsStatus ListServerCertificateTags ListServerCertificates
                    ListServiceSpecificCredentials ListSigningCertificates ListUserTags ListVirtualMFADevices
                    PutAccountProperties PutRolePermissionsBoundary PutUserPermissionsBoundary RejectDelegationRequest
                    RemoveRoleFromInstanceProfile ResetServiceSpecificCredential ResyncMFADevice SendDelegationToken
                    SetSTSRegionalEndpointStatus SetSecurityTokenServicePreferences SimulateCustomPolicy
                    SimulatePrincipalPolicy TagInstanceProfile TagMFADevice TagOpenIDConnectProvider TagPolicy
                    TagSAMLProvider TagServerCertificate TagUser UntagInstanceProfile UntagMFADevice
                    UntagOpenIDConnectProvider UntagPolicy UntagSAMLProvider UntagServerCertificate UntagUser
                    UpdateAccountEmailAddress UpdateAccountName UpdateAccountPasswordPolicy UpdateCloudFrontPublicKey
                    UpdateLoginProfile UpdateRoleDescription UpdateSAMLProvider UpdateSSHPublicKey
                    UpdateServerCertificate UpdateServiceSpecificCredential UpdateSigningCertificate
                    UploadCloudFrontPublicKey UploadSSHPublicKey UploadServerCertificate UploadSigningCertificate
                    """), names("sts", """
                    AssumeRoleWithSAML AssumeRoot DecodeAuthorizationMessage GetAccessKeyInfo GetCallerIdentity
                    GetDelegatedAccessToken GetFederationToken GetServiceBearerToken GetWebIdentityToken SetContext
                    SetSourceIdentity TagGetWebIdentityToken
                    """), names("kms", """
                    CancelKeyDeletion ConnectCustomKeyStore CreateAlias CreateCustomKeyStore CreateGrant CreateKey
                    DeleteAlias DeleteCustomKeyStore DeleteImportedKeyMaterial DeriveSharedSecret
                    DescribeCustomKeyStores DisableKey DisableKeyRotation DisconnectCustomKeyStore EnableKey
                    EnableKeyRotation GenerateDataKeyPair GenerateDataKeyPairWithoutPlaintext
                    GenerateDataKeyWithoutPlaintext GenerateMac GenerateRandom GetKeyLastUsage GetKeyPolicy
                    GetKeyRotationStatus GetParametersForImport GetPublicKey ImportKeyMaterial ListAliases ListGrants
                    ListKeyPolicies ListKeyRotations ListKeys ListResourceTags ListRetirableGrants PutKeyPolicy
                    ReplicateKey RetireGrant RevokeGrant RotateKeyOnDemand ScheduleKeyDeletion Sign
                    SynchronizeMultiRegionKey TagResource UntagResource UpdateAlias UpdateCustomKeyStore
                    UpdateKeyDescription UpdatePrimaryRegion Verify VerifyMac
                    """), names("sns", """
                    AddPermission CheckIfPhoneNumberIsOptedOut ConfirmSubscription CreatePlatformApplication
                    CreatePlatformEndpoint CreateSMSSandboxPhoneNumber DeleteEndpoint DeletePlatformApplication
                    DeleteSMSSandboxPhoneNumber GetDataProtectionPolicy GetEndpointAttributes
                    GetPlatformApplicationAttributes GetSMSAttributes GetSMSSandboxAccountStatus
                    GetSubscriptionAttributes ListEndpointsByPlatformApplication ListOriginationNumbers
                    ListPhoneNumbersOptedOut ListPlatformApplications ListSMSSandboxPhoneNumbers ListSubscriptions
                    ListSubscriptionsByTopic ListTagsForResource OptInPhoneNumber PutDataProtectionPolicy
                    RemovePermission SetEndpointAttributes SetPlatformApplicationAttributes SetSMSAttributes
                    SetSubscriptionAttributes Subscribe TagResource Unsubscribe UntagResource
                    VerifySMSSandboxPhoneNumber
                    """))
            .flatMap(Function.identity())
            .toList();

    private UnsupportedActions() {}

    private static Stream<String> names(String service, String words) {
        return Stream.of(words.strip().toLowerCase(Locale.ROOT).split("\\s+")).map(name -> service + ":" + name);
    }

    /** Returns whether a pattern matches an unsupported action of a service that the gateway implements. */
    static boolean ofOwnService(String pattern, EvaluationBudget budget) {
        return OF_OWN_SERVICES.stream().anyMatch(Action.matcher(pattern.toLowerCase(Locale.ROOT), budget));
    }

    /** Returns whether a pattern has the form of an action of another service, such as {@code glue:Get*}. */
    static boolean ofOtherService(String pattern) {
        String name = pattern.toLowerCase(Locale.ROOT);
        return WELL_FORMED.matcher(name).matches() && !OWN_SERVICES.contains(name.substring(0, name.indexOf(':')));
    }
}
