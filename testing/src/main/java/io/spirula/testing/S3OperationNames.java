package io.spirula.testing;

import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.operation.RequestTarget;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Names requests as Amazon's API reference does. */
final class S3OperationNames {
    /** The target, the parameter that selects the operation, and its names for GET, PUT, DELETE, POST and HEAD. */
    private static final String TABLE = """
            service - ListBuckets - - Query
            bucket - ListObjects CreateBucket DeleteBucket PostObject HeadBucket
            bucket acl GetBucketAcl PutBucketAcl
            bucket accelerate GetBucketAccelerateConfiguration PutBucketAccelerateConfiguration
            bucket cors GetBucketCors PutBucketCors DeleteBucketCors
            bucket delete - - - DeleteObjects
            bucket encryption GetBucketEncryption PutBucketEncryption DeleteBucketEncryption
            bucket lifecycle GetBucketLifecycleConfiguration PutBucketLifecycleConfiguration DeleteBucketLifecycle
            bucket list-type ListObjectsV2
            bucket location GetBucketLocation
            bucket logging GetBucketLogging PutBucketLogging
            bucket notification GetBucketNotificationConfiguration PutBucketNotificationConfiguration
            bucket object-lock GetObjectLockConfiguration PutObjectLockConfiguration
            bucket ownershipControls GetBucketOwnershipControls PutBucketOwnershipControls DeleteBucketOwnershipControls
            bucket policy GetBucketPolicy PutBucketPolicy DeleteBucketPolicy
            bucket policyStatus GetBucketPolicyStatus
            bucket publicAccessBlock GetPublicAccessBlock PutPublicAccessBlock DeletePublicAccessBlock
            bucket replication GetBucketReplication PutBucketReplication DeleteBucketReplication
            bucket requestPayment GetBucketRequestPayment PutBucketRequestPayment
            bucket tagging GetBucketTagging PutBucketTagging DeleteBucketTagging
            bucket uploads ListMultipartUploads
            bucket versioning GetBucketVersioning PutBucketVersioning
            bucket versions ListObjectVersions
            bucket website GetBucketWebsite PutBucketWebsite DeleteBucketWebsite
            object - GetObject PutObject DeleteObject - HeadObject
            object acl GetObjectAcl PutObjectAcl
            object attributes GetObjectAttributes
            object legal-hold GetObjectLegalHold PutObjectLegalHold
            object restore - - - RestoreObject
            object retention GetObjectRetention PutObjectRetention
            object tagging GetObjectTagging PutObjectTagging DeleteObjectTagging
            object uploadId ListParts UploadPart AbortMultipartUpload CompleteMultipartUpload
            object uploads - - - CreateMultipartUpload
            copy - - CopyObject
            copy uploadId - UploadPartCopy
            """;

    private static final Map<List<String>, String> NAMES = new HashMap<>();

    static {
        List<String> methods = List.of("GET", "PUT", "DELETE", "POST", "HEAD");
        for (String line : TABLE.split("\n")) {
            String[] words = line.split(" ");
            for (int i = 2; i < words.length; i++) {
                if (!words[i].equals("-")) {
                    NAMES.put(List.of(words[0], words[1], methods.get(i - 2)), words[i]);
                }
            }
        }
    }

    private S3OperationNames() {}

    static boolean exists(String name) {
        return NAMES.containsValue(name);
    }

    /** Returns the name of a request's operation, or an empty text. */
    static String of(Request request, RequestTarget target) {
        String ofKey = request.headers().has("x-amz-copy-source") ? "copy" : "object";
        String kind = target.isService() ? "service" : target.isBucket() ? "bucket" : ofKey;
        for (QueryParameters.Parameter parameter : request.query().all()) {
            String name = NAMES.get(List.of(kind, parameter.name(), request.method()));
            if (name != null) {
                return name;
            }
        }
        return NAMES.getOrDefault(List.of(kind, "-", request.method()), "");
    }
}
