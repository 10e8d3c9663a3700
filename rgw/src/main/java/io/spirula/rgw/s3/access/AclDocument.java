package io.spirula.rgw.s3.access;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.EnumLookup;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.OwnerDisplayNames;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.policy.AccessControlList;
import io.spirula.rgw.policy.Grant;
import io.spirula.rgw.policy.Grantee;
import io.spirula.rgw.policy.Permission;
import io.spirula.rgw.storage.UserRegistry;
import io.spirula.rgw.xml.RequestXmlSchema;
import io.spirula.rgw.xml.XmlElement;
import io.spirula.rgw.xml.XmlWriter;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads and writes the XML document of an ACL: AccessControlPolicy. */
final class AclDocument {
    /** The maximum number of grants in an ACL, as on S3 and in Ceph's rgw_acl_grants_max_num. */
    private static final int MAX_GRANTS = 100;

    private static final String TYPE = "xmlns:xsi=\"http://www.w3.org/2001/XMLSchema-instance\" xsi:type=";

    private AclDocument() {}

    /** Returns the response that shows an ACL, with the display names of its users. */
    static CompletableFuture<Response> write(UserRegistry users, AccessControlList acl) {
        return OwnerDisplayNames.find(users, acl.userIds().toList()).thenApply(owners -> {
            XmlWriter xml = XmlWriter.s3("AccessControlPolicy");
            owners.write(xml, "Owner", acl.owner());
            xml.list("AccessControlList", "Grant", acl.grants(), grant -> {
                if (grant.grantee() instanceof Grantee.CanonicalUser user) {
                    xml.start("Grantee", TYPE + "\"CanonicalUser\"").text("ID", user.id());
                    xml.text("DisplayName", owners.name(user.id())).end("Grantee");
                } else if (grant.grantee() instanceof Grantee.Group group) {
                    xml.start("Grantee", TYPE + "\"Group\"")
                            .text("URI", group.uri())
                            .end("Grantee");
                }
                xml.text("Permission", grant.permission().name());
            });
            return XmlResponses.xml(xml.end("AccessControlPolicy"));
        });
    }

    /**
     * Parses an AccessControlPolicy document without checking that its grantees exist.
     *
     * @throws S3Exception with AccessDenied if it names another owner, or MalformedACLError or InvalidArgument if it is
     *     invalid
     */
    static List<Grant> parse(Bytes document, String owner) {
        XmlElement policy = RequestXmlSchema.parse(document, "AccessControlPolicy");
        XmlElement named = policy.child("Owner");
        XmlElement list = policy.child("AccessControlList");
        if (named == null || list == null) {
            throw S3Error.MALFORMED_ACL.exception("The ACL needs the elements Owner and AccessControlList.");
        }
        S3Error.ACCESS_DENIED.throwUnless(owner.equals(named.value("ID")), "An ACL cannot change the owner.");
        List<Grant> grants = list.all("Grant").stream().map(AclDocument::grant).toList();
        S3Error.MALFORMED_ACL.throwIf(grants.size() > MAX_GRANTS, "An ACL has at most " + MAX_GRANTS + " grants.");
        return grants;
    }

    private static Grant grant(XmlElement grant) {
        XmlElement grantee = grant.child("Grantee");
        String permission = grant.value("Permission");
        if (grantee == null || permission == null) {
            throw S3Error.MALFORMED_ACL.exception("A grant needs the elements Grantee and Permission.");
        }
        Permission known = EnumLookup.find(Permission.values(), Permission::name, permission);
        return new Grant(
                grantee(grantee), S3Error.MALFORMED_ACL.throwIfNull(known, "There is no permission %s.", permission));
    }

    private static Grantee grantee(XmlElement grantee) {
        String type = grantee.attributes().getOrDefault("type", "");
        return switch (type) {
            case "CanonicalUser" -> new Grantee.CanonicalUser(required(grantee, "ID"));
            case "AmazonCustomerByEmail" -> new Grantee.EmailAddress(required(grantee, "EmailAddress"));
            case "Group" -> group(required(grantee, "URI"));
            default -> throw S3Error.MALFORMED_ACL.exception("There is no type of grantees " + type + ".");
        };
    }

    private static Grantee group(String uri) {
        Grantee group = Grantee.Group.ofUri(uri);
        if (group == null) {
            throw S3Exception.ofArgument("URI", uri, "Invalid group uri");
        }
        return group;
    }

    private static String required(XmlElement grantee, String name) {
        return S3Error.MALFORMED_ACL.throwIfNull(grantee.value(name), "The grantee lacks the element %s.", name);
    }
}
