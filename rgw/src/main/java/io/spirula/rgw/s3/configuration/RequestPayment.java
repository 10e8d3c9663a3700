package io.spirula.rgw.s3.configuration;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.BucketXmlConfiguration;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.xml.XmlElement;
import java.util.concurrent.CompletableFuture;

/**
 * The setting that selects the payer of requests to a bucket. If the requester pays, all senders but the owner must
 * accept the charge.
 */
public final class RequestPayment {
    private static final String ROOT = "RequestPaymentConfiguration";
    /** The stored RequestPaymentConfiguration document of a bucket. */
    public static final BucketXmlConfiguration DOCUMENT =
            new BucketXmlConfiguration("requestPayment", ROOT, S3Error.INVALID_REQUEST, RequestPayment::check);

    private RequestPayment() {}

    public static CompletableFuture<Response> get(RequestContext call) {
        return DOCUMENT.of(call.bucket()) != null
                ? DOCUMENT.get(call)
                : XmlResponses.answer(ROOT, xml -> xml.text("Payer", "BucketOwner"));
    }

    private static void check(XmlElement configuration) {
        String payer = configuration.required("Payer");
        if (!payer.equals("BucketOwner") && !payer.equals("Requester")) {
            throw XmlElement.malformed("The payer must be BucketOwner or Requester.");
        }
    }

    /** Fails with AccessDenied if the sender would have to pay and has not agreed to it. */
    public static void requireConsent(RequestContext call) {
        if (call.found() == null || call.userId().equals(call.found().owner())) {
            return;
        }
        XmlElement configuration = DOCUMENT.of(call.found());
        boolean agreed = call.user() != null
                && call.headers()
                        .get("x-amz-request-payer", call.query().get("x-amz-request-payer", ""))
                        .equalsIgnoreCase("requester");
        if (configuration != null && configuration.required("Payer").equals("Requester") && !agreed) {
            throw S3Error.ACCESS_DENIED.exception("The requester pays for this bucket and must agree to it.");
        }
    }
}
