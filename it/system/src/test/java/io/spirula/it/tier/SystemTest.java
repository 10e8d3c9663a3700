package io.spirula.it.tier;

import io.spirula.it.support.Tier;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks tests that mostly wait for the distribution's processes, upstream Ceph, containers or a browser. They run after
 * all others, several classes at a time in separate JVMs. Each also needs the tag of a {@link Tier}.
 */
@Tag(Tier.SYSTEM)
@ExtendWith(SetsidExtension.class)
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface SystemTest {}
