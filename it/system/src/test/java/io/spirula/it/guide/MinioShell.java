package io.spirula.it.guide;

import io.spirula.it.tier.InstalledPrograms;
import io.spirula.testing.rados.FreePorts;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Runs a guide's commands with MinIO and its client, and with free ports in the place of 9000, 9100 and 9200. */
final class MinioShell {
    private static final Pattern PORT = Pattern.compile("\\b9([012])00\\b");
    private static final String ENVIRONMENT = """
            export MC_CONFIG_DIR=/tmp/mc MINIO_ROOT_USER=root MINIO_ROOT_PASSWORD=root-secret
            export SPIRULA_JAVA_OPTS="${SPIRULA_JAVA_OPTS:-} -XX:TieredStopAtLevel=1"
            set -o pipefail
            cd /tmp/
            """;

    private final Path minio = InstalledPrograms.fromConda("minio");
    private final int ports = FreePorts.row(3);

    /** Runs commands, which must succeed, and returns their output. */
    String run(GuidePage page, String commands) {
        // The guide's commands replace /tmp/, which the path of the checkout may contain.
        String path = "PATH=$PWD/" + Path.of("").toAbsolutePath().relativize(minio.getParent()) + ":$PATH\n";
        String withPorts =
                PORT.matcher(commands).replaceAll(port -> Integer.toString(ports + Integer.parseInt(port.group(1))));
        return page.run(path + ENVIRONMENT + withPorts).ok().out();
    }
}
