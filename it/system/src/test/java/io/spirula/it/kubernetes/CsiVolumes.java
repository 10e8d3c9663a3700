package io.spirula.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;

/** Follows docs/operate/kubernetes.md on the release {@code spirula}, with Ceph's libraries for ceph-csi. */
record CsiVolumes(KubernetesLab lab) {
    private static final String UPGRADE = """
        helm upgrade spirula $CHART --reset-then-reuse-values --wait --wait-for-jobs --timeout 8m \\
          --set csi.rbd.enabled=true,csi.cephfs.enabled=true
        """;

    /** Enables both drivers, and uses a volume of each after an upgrade that keeps one key and replaces the other. */
    void enableAndUse() {
        lab.output("kubectl delete namespace ceph-csi-rbd ceph-csi-cephfs --ignore-not-found");
        assertThat(lab.run(UPGRADE).err()).contains("create the namespace ceph-csi-");
        lab.output("kubectl create namespace ceph-csi-rbd; kubectl create namespace ceph-csi-cephfs");
        lab.output(UPGRADE);
        String kept = key("cephfs");
        String replaced = key("rbd");
        assertThat(kept).isNotEqualTo(replaced);

        lab.output("kubectl delete secret spirula-csi-rbd");
        lab.output(UPGRADE);
        assertThat(key("cephfs")).isEqualTo(kept);
        assertThat(key("rbd")).isNotEqualTo(replaced);
        use("rbd");
        use("cephfs");
    }

    private String key(String driver) {
        return lab.output("kubectl get secret spirula-csi-" + driver + " -o jsonpath={.data.userKey}");
    }

    private void use(String driver) {
        lab.output("'%s' spirula-%2$s ceph-csi-%2$s/spirula-csi-%2$s"
                .formatted(Path.of("kubernetes/use-volumes").toAbsolutePath(), driver));
    }
}
