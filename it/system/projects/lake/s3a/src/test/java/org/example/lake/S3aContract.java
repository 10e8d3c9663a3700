package org.example.lake;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.contract.AbstractBondedFSContract;

/** The behavior that Hadoop expects of S3A on any store, with the guide's settings. */
final class S3aContract extends AbstractBondedFSContract {
    private static final String TRUE = """
            is-blobstore is-case-sensitive create-visibility-delayed rejects-seek-past-eof vector-io-early-eof-check
            rename-creates-dest-dirs rename-remove-dest-if-empty-dir supports-getfilestatus supports-seek
            supports-seek-on-closed-file supports-strict-exceptions supports-unbuffer supports-multipartuploader
            supports-positioned-readable supports-available-on-closed-file test.root-tests-enabled""";

    S3aContract(Configuration configuration) {
        super(configuration);
        Guide.settings("spark").forEach((name, value) -> {
            if (name.startsWith("spark.hadoop.")) {
                configuration.set(name.substring("spark.hadoop.".length()), value);
            }
        });
        for (String option : TRUE.split("\\s+")) {
            configuration.setBoolean("fs.contract." + option, true);
        }
        configuration.setInt("fs.contract.test.random-seek-count", 10);
        configuration.set("fs.contract.test.fs.s3a", "s3a://contract/"); // The tests of the root empty this bucket.
    }

    @Override
    public String getScheme() {
        return "s3a";
    }

    @Override
    public Path getTestPath() {
        return new Path("/test");
    }
}
