package org.example.uploads;

import io.micrometer.observation.ObservationRegistry;
import io.spirula.librados.Rados;
import io.spirula.librados.micrometer.ObservationListener;
import io.spirula.librados.striper.Striper;
import java.nio.file.Path;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Connects to the cluster and starts the web server. */
@SpringBootApplication
public class UploadsApplication {
    public static void main(String[] args) {
        SpringApplication.run(UploadsApplication.class, args);
    }

    /** All requests share one client. Spring closes it when the application stops. */
    @Bean
    Rados rados(@Value("${uploads.ceph-conf}") String conf, ObservationRegistry observations) {
        return Rados.builder()
                .conf(Path.of(conf))
                .listener(new ObservationListener(observations))
                .connect();
    }

    @Bean
    Striper striper(Rados rados, @Value("${uploads.pool}") String pool) {
        // Writes to a full pool fail at once, instead of waiting for space.
        return Striper.of(rados.ioCtx(pool).withFullTry());
    }
}
