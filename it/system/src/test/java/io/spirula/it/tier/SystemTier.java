package io.spirula.it.tier;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks tests that need the distribution's processes, upstream Ceph, containers or a browser. Only {@code mvn -Psystem
 * verify} runs them, several classes at a time in separate JVMs.
 */
@Tag("system")
@ExtendWith(SetsidExtension.class)
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface SystemTier {}
