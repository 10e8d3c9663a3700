package io.spirula.mgr.dashboard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.spirula.common.admin.http.ApiError;
import io.spirula.common.admin.http.CallEffect;
import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.http.message.Headers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ManagementApiTest {
    @ParameterizedTest
    @CsvSource({
        "           ,                         , false",
        "           , https://mon.example:8443, false",
        "           , https://mon.example:8000, true",
        "           , null                    , true",
        "same-origin, https://proxy.example  , false",
        "same-site  , https://mon.example:8000, true",
        "cross-site , https://other.example  , true",
    })
    void pagesOfOtherOriginsAreRecognized(String site, String origin, boolean isForeign) {
        Headers headers = new Headers().add("Host", "mon.example:8443");
        if (site != null) {
            headers.add("Sec-Fetch-Site", site);
        }
        if (origin != null) {
            headers.add("Origin", origin);
        }
        HttpServerRequest request =
                new HttpServerRequest("POST", "/api/auth/logout", "", headers, new byte[0], "192.0.2.1");
        assertEquals(isForeign, request.isCrossOrigin());
    }

    @Test
    void aBodyWithTooManyTokensIsRefused() {
        assertEquals(10_001, parsedElements(10_000));
        assertThrows(ApiError.class, () -> parsedElements(30_000));
    }

    private static int parsedElements(int commas) {
        byte[] body = ("{\"a\":[" + "0,".repeat(commas) + "0]}").getBytes(StandardCharsets.UTF_8);
        var request =
                new HttpServerRequest("POST", "/", "", new Headers().add("Content-Type", "application/json"), body, "");
        return ManagementApi.body(
                        request,
                        new ApiRoute(
                                CallEffect.READ, "POST", "/", "", ApiRoute.AccessRule.ANYBODY, List.of(), call -> null))
                .path("a")
                .size();
    }
}
