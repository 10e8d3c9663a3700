package org.example.lake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.iceberg.BaseMetastoreTableOperations;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.CatalogUtil;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StaticTableOperations;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.aws.s3.S3FileIO;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.RangeReadable;
import org.apache.iceberg.types.Types;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Iceberg's S3FileIO with the guide's settings, and with the credentials that catalogs vend. */
class IcebergTest {
    private static final int IN_PARTS = 9 << 20;

    private final String prefix = "iceberg/" + UUID.randomUUID();
    private final String location = "s3://" + Guide.BUCKET + "/" + prefix;

    /** Keeps the pointer to a table's metadata, as a catalog does. */
    private static final class Operations extends BaseMetastoreTableOperations {
        private final FileIO io;
        private String pointer;

        Operations(FileIO io) {
            this.io = io;
        }

        @Override
        protected String tableName() {
            return "orders";
        }

        @Override
        public FileIO io() {
            return io;
        }

        @Override
        protected void doRefresh() {
            refreshFromMetadataLocation(pointer);
        }

        @Override
        protected void doCommit(TableMetadata base, TableMetadata metadata) {
            pointer = writeNewMetadata(metadata, currentVersion() + 1);
        }
    }

    private static S3FileIO open(Map<String, String> settings, String... moreBlocks) {
        settings.putAll(Guide.settings(moreBlocks));
        settings.put("s3.multipart.part-size-bytes", Integer.toString(5 << 20));
        return (S3FileIO) CatalogUtil.loadFileIO(settings.get("io-impl"), settings, null);
    }

    private static void write(FileIO io, String path, int size) throws IOException {
        try (OutputStream out = io.newOutputFile(path).createOrOverwrite()) {
            out.write(Guide.data(size));
        }
    }

    private static void assertHolds(FileIO io, String path, int size) throws IOException {
        assertThat(io.newInputFile(path).getLength()).isEqualTo(size);
        if (size == 0) {
            return; // S3FileIO always asks for a range, and an empty object has none.
        }
        byte[] expected = Guide.data(size);
        try (InputStream in = io.newInputFile(path).newStream()) {
            assertThat(Arrays.mismatch(in.readAllBytes(), expected)).isEqualTo(-1);
            byte[] footer = new byte[8];
            ((RangeReadable) in).readTail(footer);
            assertThat(footer).isEqualTo(Arrays.copyOfRange(expected, size - footer.length, size));
        }
    }

    private void roundTrip(FileIO io) throws IOException {
        for (int size : new int[] {0, 1000, IN_PARTS}) {
            write(io, location + "/" + size, size);
            assertHolds(io, location + "/" + size, size);
        }
    }

    private static void assertDenied(ThrowingCallable request) {
        assertThatThrownBy(request).hasStackTraceContaining("Status Code: 403");
    }

    @ParameterizedTest
    @EnumSource(names = "POLARIS_READER", mode = EnumSource.Mode.EXCLUDE)
    void aWriterCommitsToItsTableAndReachesNoOther(Catalog catalog) throws IOException {
        try (S3FileIO io = open(catalog.vend(prefix));
                S3FileIO reader = open(Catalog.POLARIS_READER.vend(prefix));
                S3FileIO owner = open(Guide.settings("iceberg"))) {
            Operations operations = new Operations(io);
            Schema schema = new Schema(Types.NestedField.required(1, "id", Types.LongType.get()));
            PartitionSpec spec = PartitionSpec.unpartitioned();
            operations.commit(null, TableMetadata.newTableMetadata(schema, spec, location, Map.of()));
            Table table = new BaseTable(operations, "orders");
            for (int size : new int[] {1000, IN_PARTS}) {
                String path = location + "/data/day=2027-01-01 00%3A00/" + size + ".parquet";
                write(io, path, size);
                table.newAppend()
                        .appendFile(DataFiles.builder(spec)
                                .withPath(path)
                                .withFileSizeInBytes(size)
                                .withRecordCount(1)
                                .build())
                        .commit();
            }
            Table seen = new BaseTable(new StaticTableOperations(operations.pointer, reader), "orders");
            assertThat(seen.newScan().planFiles()).hasSize(2);
            for (var task : seen.newScan().planFiles()) {
                assertHolds(reader, task.file().location(), (int) task.length());
            }
            assertThat(io.newInputFile(location + "/missing").exists()).isFalse();
            assertDenied(() -> write(reader, location + "/data/more", 10));
            assertDenied(() -> reader.deleteFile(operations.pointer));

            write(owner, location + "2/file", 10);
            assertDenied(() -> assertHolds(io, location + "2/file", 10));
            assertDenied(() -> write(io, location + "2/file", 20));
            assertDenied(() -> io.listPrefix(location + "2/").iterator().hasNext());

            // Without its slash, the prefix would show the other table: Lakekeeper's issue 1795.
            if (catalog == Catalog.POLARIS_WRITER || catalog == Catalog.LAKEKEEPER) {
                assertDenied(() -> io.listPrefix(location).iterator().hasNext());
            }

            assertThat(io.listPrefix(location + "/")).isNotEmpty();
            CatalogUtil.dropTableData(io, operations.current());
            assertThat(io.listPrefix(location + "/")).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POLARIS_WRITER", "LAKEKEEPER", "UNITY_CATALOG"})
    void aSessionUsesTheKmsKeyThatItsPolicyAllows(Catalog catalog) throws IOException {
        try (S3FileIO io = open(catalog.vend(prefix), "sse-kms");
                S3FileIO reader = open(Catalog.POLARIS_READER.vend(prefix));
                S3FileIO withoutKms = open(Catalog.NESSIE.vend(prefix), "sse-kms")) {
            roundTrip(io);
            assertHolds(reader, location + "/" + IN_PARTS, IN_PARTS);
            assertDenied(() -> assertHolds(withoutKms, location + "/1000", 1000));
            assertDenied(() -> write(withoutKms, location + "/more", 10));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"kms", "s3"})
    void theDefaultKeysNeedNoStatement(String type) throws IOException {
        Map<String, String> settings = Catalog.NESSIE.vend(prefix);
        settings.put("s3.sse.type", type);
        try (S3FileIO io = open(settings)) {
            roundTrip(io);
            assertThat(io.client()
                            .headObject(head -> head.bucket(Guide.BUCKET).key(prefix + "/" + IN_PARTS))
                            .serverSideEncryptionAsString())
                    .isEqualTo(type.equals("kms") ? "aws:kms" : "AES256");
        }
    }

    @Test
    void aCustomersKeyEncryptsFilesOfAllSizes() throws IOException {
        try (S3FileIO io = open(Catalog.POLARIS_WRITER.vend(prefix), "sse-c");
                S3FileIO withoutKey = open(Guide.settings("iceberg"))) {
            roundTrip(io);
            assertThatThrownBy(() -> assertHolds(withoutKey, location + "/" + IN_PARTS, IN_PARTS))
                    .hasStackTraceContaining("Status Code: 400");
        }
    }

    /** The guide advises a lifecycle rule because of this. */
    @ParameterizedTest
    @EnumSource(names = {"POLARIS_WRITER", "NESSIE"})
    void someWritersCannotAbortTheirUploads(Catalog catalog) {
        try (S3FileIO io = open(catalog.vend(prefix))) {
            var upload = io.client()
                    .createMultipartUpload(start -> start.bucket(Guide.BUCKET).key(prefix + "/left"));
            assertThat(upload.abortDate()).as("the guide's rule applies").isNotNull();
            assertDenied(() -> io.client()
                    .abortMultipartUpload(abort ->
                            abort.bucket(Guide.BUCKET).key(upload.key()).uploadId(upload.uploadId())));
        }
    }

    @Test
    void aThousandFilesAreDeletedAtOnceUnderNessiesWildcards() throws IOException {
        Map<String, String> settings = Catalog.NESSIE.vend(prefix);
        settings.put("s3.delete.batch-size", "1000");
        List<String> files = IntStream.range(0, 1000)
                .mapToObj(i -> "s3://%s/0101/0110/1001/10110010/%s/%d.parquet".formatted(Guide.BUCKET, prefix, i))
                .toList();
        try (S3FileIO io = open(settings)) {
            write(io, files.getLast(), 10);
            io.deleteFiles(files);
            assertThat(io.newInputFile(files.getLast()).exists()).isFalse();
        }
    }
}
