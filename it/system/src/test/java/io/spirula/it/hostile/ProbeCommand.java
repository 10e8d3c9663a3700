package io.spirula.it.hostile;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spirula.common.command.CommandSpec;
import io.spirula.librados.CommandResult;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** A command of a daemon, whose arguments name the things in which {@link PlantedCluster} has its markers. */
record ProbeCommand(String prefix, boolean isWrite, boolean isForManager, String json) {
    static final String DESCRIPTIONS = "{\"prefix\":\"get_command_descriptions\"}";

    private static final Map<String, String> TARGETS = Map.of(
            "entity",
            "client.admin",
            "who",
            "client.victim",
            "key",
            PlantedCluster.SECRET_OPTION,
            "pool",
            PlantedCluster.POOL,
            "app",
            "rgw",
            "vol_name",
            "home",
            "filesystem",
            "home",
            "sub_name",
            "shop",
            "username",
            "boss",
            "channel",
            "audit");

    /** Returns all commands in a daemon's answer to {@link #DESCRIPTIONS}. */
    static List<ProbeCommand> allOf(CommandResult descriptions) throws IOException {
        return new ObjectMapper()
                .readTree(descriptions.orThrow().output().utf8())
                .valueStream()
                .map(ProbeCommand::of)
                .toList();
    }

    private static ProbeCommand of(JsonNode description) {
        ObjectNode command = JsonNodeFactory.instance.objectNode();
        StringJoiner prefix = new StringJoiner(" ");
        for (JsonNode part : description.path("sig")) {
            String name = part.path("name").asText();
            if (part.isTextual()) {
                prefix.add(part.asText());
            } else if (!part.path("req").asText().equalsIgnoreCase("false") || TARGETS.containsKey(name)) {
                command.set(name, part.has("n") ? command.arrayNode().add(value(part)) : value(part));
            }
        }
        return new ProbeCommand(
                prefix.toString(),
                description.path("perm").asText().contains("w"),
                (description.path("flags").asInt() & CommandSpec.MGR) != 0,
                command.put("prefix", prefix.toString()).toString());
    }

    private static JsonNode value(JsonNode argument) {
        JsonNodeFactory nodes = JsonNodeFactory.instance;
        String target = TARGETS.getOrDefault(argument.path("name").asText(), "other");
        List<String> choices = List.of(argument.path("strings").asText().split("\\|"));
        return switch (argument.path("type").asText()) {
            case "CephInt", "CephOsdName" -> nodes.numberNode(9);
            case "CephFloat" -> nodes.numberNode(0.99);
            case "CephBool" -> nodes.booleanNode(false);
            case "CephChoices" -> nodes.textNode(choices.contains(target) ? target : choices.getLast());
            case "CephPgid" -> nodes.textNode("9999.0");
            default -> nodes.textNode(target);
        };
    }
}
