package io.spirula.tools.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.common.auth.EntityAuth;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GatewayKeyDiagnosisTest {
    private static List<String> warnings(Map<String, String> gatewayCaps) {
        Object keys = Map.of(
                "auth_dump",
                List.of(
                        Map.of("entity", "client.rgw.a", "caps", gatewayCaps),
                        Map.of("entity", "client.admin", "caps", EntityAuth.ADMIN_CAPS)));
        return new GatewayKeyDiagnosis((_, _) -> new ObjectMapper().valueToTree(keys)).warnings();
    }

    @Test
    void onlyAGatewaysKeyWithWideRightsIsNamed() {
        assertThat(warnings(Map.of("mon", "profile rgw", "osd", "profile rgw, allow rwx")))
                .singleElement()
                .asString()
                .contains("ceph auth caps client.rgw.a mon 'profile rgw'");
        assertThat(warnings(EntityAuth.RGW_CAPS)).isEmpty();
    }
}
