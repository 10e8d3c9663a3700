package io.spirula.rgw.minio;

import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The translated Resource or NotResource of a statement: patterns without the prefix of their ARNs.
 *
 * @param buckets the patterns for actions on buckets
 * @param objects the patterns for actions on objects
 */
record MinioResources(SortedSet<String> buckets, SortedSet<String> objects) {
    static final String PREFIX = "arn:aws:s3:::";

    /**
     * Translates patterns.
     *
     * @param ofUsers false for a bucket policy, in which a bucket's name does not end with a slash
     * @param widens whether it is safe to match more than MinIO does; otherwise it is safe to match less
     */
    static MinioResources of(List<String> arns, boolean ofUsers, boolean widens, Consumer<String> loss) {
        MinioResources all = new MinioResources(new TreeSet<>(), new TreeSet<>());
        for (String arn : arns) {
            if (!isOfS3(arn)) {
                continue; // Keys of KMS match no request of S3.
            }
            String pattern = arn.startsWith(PREFIX) ? arn.substring(PREFIX.length()) : "*";
            if (MinioVariables.areKnown(pattern)) {
                all.add(pattern, ofUsers);
            } else {
                loss.accept("the variable in " + arn);
                if (widens) {
                    all.add(MinioVariables.widest(pattern), ofUsers);
                }
            }
        }
        return all;
    }

    static boolean isOfS3(String arn) {
        return arn.startsWith(PREFIX) || arn.matches("\\*+");
    }

    private void add(String pattern, boolean ofUsers) {
        int slash = pattern.indexOf('/');
        if (slash >= 0 || hasWildcard(pattern)) {
            objects.add(pattern);
        }
        if (slash >= 0 && !hasWildcard(pattern) && !pattern.endsWith("/")) {
            objects.add(pattern + "/"); // MinIO also compares the cleaned path.
        }
        if (ofUsers) {
            addBuckets(pattern, slash);
        } else if (slash < 0) {
            buckets.add(pattern);
        }
    }

    /** MinIO matches a pattern against the bucket's name with a slash, so {@code photos/*} includes the bucket. */
    private void addBuckets(String pattern, int slash) {
        int end = pattern.length();
        while (end > 0 && pattern.charAt(end - 1) == '*') {
            end--;
        }
        if (slash >= 0) {
            if (slash == end - 1) {
                buckets.add(pattern.substring(0, slash));
            }
            return;
        }
        if (end < pattern.length() || !hasWildcard(pattern)) {
            buckets.add(pattern);
        }
        if (end > 0 && pattern.charAt(end - 1) == '?') {
            buckets.add(pattern.substring(0, end - 1));
        }
    }

    private static boolean hasWildcard(String pattern) {
        return pattern.contains("*") || pattern.contains("?");
    }

    /** Returns the patterns for one kind of action. Both kinds get one list if that changes no decision. */
    SortedSet<String> patterns(boolean onObject) {
        boolean isShared = buckets.stream().allMatch(one -> !hasWildcard(one) || objects.contains(one))
                && objects.stream().allMatch(one -> one.contains("/") || buckets.contains(one));
        SortedSet<String> patterns = new TreeSet<>(onObject ? objects : buckets);
        if (isShared && !patterns.isEmpty()) {
            patterns.addAll(onObject ? buckets : objects);
        }
        return Collections.unmodifiableSortedSet(patterns);
    }
}
