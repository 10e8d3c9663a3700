import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import software.amazon.awssdk.services.s3.S3Client;

/** Copies between a directory and a bucket with the AWS SDK: {@code java Sync.java up|down BUCKET DIRECTORY}. */
final class Sync {
    private Sync() {}

    public static void main(String[] words) throws IOException {
        String bucket = words[1];
        Path directory = Path.of(words[2]);
        try (S3Client s3 = S3Client.create()) {
            Map<String, Long> sizes = new TreeMap<>();
            s3.listObjectsV2Paginator(list -> list.bucket(bucket))
                    .contents()
                    .forEach(object -> sizes.put(object.key(), object.size()));
            if (words[0].equals("down")) {
                for (String key : sizes.keySet()) {
                    Files.createDirectories(directory.resolve(key).getParent());
                    s3.getObject(get -> get.bucket(bucket).key(key), directory.resolve(key));
                }
                return;
            }
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String key = directory.relativize(file).toString();
                    if (!Long.valueOf(Files.size(file)).equals(sizes.remove(key))) {
                        s3.putObject(put -> put.bucket(bucket).key(key), file);
                    }
                }
            }
            sizes.keySet()
                    .forEach(key ->
                            s3.deleteObject(delete -> delete.bucket(bucket).key(key)));
        }
    }
}
