/** The client for clusters of Spirula and Ceph. */
module io.spirula.librados {
    requires java.logging;
    requires java.naming;
    requires jdk.management;
    requires jdk.unsupported;
    requires org.slf4j;
    requires static jdk.jfr;
    requires static micrometer.commons;
    requires static micrometer.observation;

    exports io.spirula.common.auth;
    exports io.spirula.common.config;
    exports io.spirula.common.encoding;
    exports io.spirula.common.env;
    exports io.spirula.common.event;
    exports io.spirula.common.maps.pool;
    exports io.spirula.common.message.op;
    exports io.spirula.common.msgr.netty;
    exports io.spirula.common.pg;
    exports io.spirula.common.types;
    exports io.spirula.librados;
    exports io.spirula.librados.admin;
    exports io.spirula.librados.micrometer;
    exports io.spirula.librados.striper;
    exports io.spirula.common.maps to io.spirula.rbd;
    exports io.spirula.common.message.cephfs to io.spirula.rbd;
    exports io.spirula.librados.call to io.spirula.rbd;
    exports io.spirula.common.rbd to io.spirula.rbd;
    exports io.spirula.librados.internal to io.spirula.rbd;
}
