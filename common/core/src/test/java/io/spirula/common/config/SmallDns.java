package io.spirula.common.config;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A DNS server on the loopback interface with records that a test defines. Reports other names within {@code test} as
 * nonexistent, and refuses queries for all other domains.
 */
final class SmallDns implements AutoCloseable {
    private static final Map<Integer, String> TYPES = Map.of(1, "A", 28, "AAAA", 33, "SRV");
    private static final int NO_SUCH_NAME = 3;
    private static final int REFUSED = 5;

    private final DatagramSocket socket;
    private final Map<String, List<byte[]>> records = new TreeMap<>();
    private final Thread thread = new Thread(this::serve, "small-dns");
    private volatile boolean silent;

    SmallDns() throws IOException {
        socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        thread.setDaemon(true);
        thread.start();
    }

    String url() {
        return "dns://" + socket.getLocalAddress().getHostAddress() + ":" + socket.getLocalPort();
    }

    void silence() {
        silent = true;
    }

    synchronized SmallDns address(String name, String literal) throws IOException {
        byte[] address = InetAddress.getByName(literal).getAddress();
        return add(name, address.length == 4 ? "A" : "AAAA", address);
    }

    synchronized SmallDns service(String name, int priority, int weight, int port, String target) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeShort(priority);
        out.writeShort(weight);
        out.writeShort(port);
        writeName(out, target);
        return add(name, "SRV", bytes.toByteArray());
    }

    private SmallDns add(String name, String type, byte[] data) {
        records.computeIfAbsent(type + " " + name, k -> new ArrayList<>()).add(data);
        return this;
    }

    private void serve() {
        byte[] buffer = new byte[1500];
        try {
            while (true) {
                DatagramPacket question = new DatagramPacket(buffer, buffer.length);
                socket.receive(question);
                if (!silent) {
                    byte[] answer = answer(ByteBuffer.wrap(buffer, 0, question.getLength()));
                    socket.send(new DatagramPacket(answer, answer.length, question.getSocketAddress()));
                }
            }
        } catch (IOException e) {
            if (!socket.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private synchronized byte[] answer(ByteBuffer question) throws IOException {
        short id = question.getShort();
        question.position(12);
        List<String> labels = new ArrayList<>();
        for (int length = question.get(); length > 0; length = question.get()) {
            byte[] label = new byte[length];
            question.get(label);
            labels.add(new String(label, US_ASCII));
        }
        String name = String.join(".", labels);
        int type = question.getShort();
        List<byte[]> found = records.getOrDefault(TYPES.get(type) + " " + name, List.of());
        boolean known = records.keySet().stream().anyMatch(key -> key.endsWith(" " + name));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeShort(id);
        out.writeShort(0x8180 | (known ? 0 : name.contains(".test") ? NO_SUCH_NAME : REFUSED));
        out.writeShort(1);
        out.writeShort(found.size());
        out.writeInt(0);
        writeName(out, name);
        out.writeShort(type);
        out.writeShort(1);
        for (byte[] data : found) {
            writeName(out, name);
            out.writeShort(type);
            out.writeShort(1);
            out.writeInt(60);
            out.writeShort(data.length);
            out.write(data);
        }
        return bytes.toByteArray();
    }

    private static void writeName(DataOutputStream out, String name) throws IOException {
        for (String label : name.split("\\.")) {
            out.writeByte(label.length());
            out.write(label.getBytes(US_ASCII));
        }
        out.writeByte(0);
    }

    @Override
    public void close() {
        socket.close();
    }
}
