/**
 * The client side of OpenID Connect: it finds a provider's keys, verifies its tokens, and logs browsers in. This
 * package knows neither the gateway's users nor the dashboard's, and only it imports Nimbus.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.common.oidc;
