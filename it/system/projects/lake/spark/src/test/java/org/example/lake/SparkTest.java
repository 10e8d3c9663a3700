package org.example.lake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.s3a.S3AFileSystem;
import org.apache.hadoop.fs.s3a.commit.files.SuccessData;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.Test;

/** Spark in local mode with the guide's settings. */
class SparkTest {
    private static final String TABLE = "s3a://" + Guide.BUCKET + "/spark/orders";

    @Test
    void aJobCommitsAllOfItsFilesOrNone() throws IOException {
        SparkSession.Builder builder = SparkSession.builder()
                .master("local[2]")
                .config("spark.ui.enabled", false)
                .config("spark.driver.host", "127.0.0.1");
        Guide.settings("spark").forEach(builder::config);
        try (SparkSession spark = builder.getOrCreate()) {
            spark.range(0, 30_000, 1, 2)
                    .selectExpr("id", "id % 3 AS day")
                    .write()
                    .partitionBy("day")
                    .parquet(TABLE);
            S3AFileSystem s3a = (S3AFileSystem)
                    new Path(TABLE).getFileSystem(spark.sparkContext().hadoopConfiguration());
            SuccessData success = SuccessData.load(s3a, new Path(TABLE, "_SUCCESS"));
            assertThat(success.getCommitter()).isEqualTo("magic");
            assertThat(success.getFilenames()).hasSize(6);

            assertThatThrownBy(() -> spark.range(0, 30_000, 1, 3)
                            .selectExpr("if(id < 29999, id, raise_error('last row')) AS id", "0 AS day")
                            .write()
                            .mode("append")
                            .partitionBy("day")
                            .parquet(TABLE))
                    .hasStackTraceContaining("last row");

            assertThat(spark.read().parquet(TABLE).selectExpr("sum(id)").first().getLong(0))
                    .isEqualTo(30_000L * 29_999 / 2);
            assertThat(s3a.listMultipartUploads("spark/")).isEmpty();
        }
    }
}
