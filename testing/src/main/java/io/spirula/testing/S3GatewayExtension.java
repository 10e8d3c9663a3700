package io.spirula.testing;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/** Implements {@link S3Gateway}: starts a gateway when the first test needs it, and stops it after its last test. */
public final class S3GatewayExtension implements ParameterResolver {
    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(S3GatewayExtension.class);

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == S3Endpoint.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        ExtensionContext owner = context;
        while (AnnotationSupport.findAnnotation(owner.getElement(), S3Gateway.class)
                .isEmpty()) {
            owner = owner.getParent()
                    .orElseThrow(
                            () -> new ParameterResolutionException("neither the test nor its class has @S3Gateway"));
        }
        return owner.getStore(NAMESPACE)
                .getOrComputeIfAbsent(owner.getUniqueId(), id -> EmbeddedGateway.inMemory(), EmbeddedGateway.class)
                .endpoint();
    }
}
