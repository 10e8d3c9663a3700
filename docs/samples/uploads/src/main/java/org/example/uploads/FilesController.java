package org.example.uploads;

import io.spirula.librados.striper.StripedObject;
import io.spirula.librados.striper.Striper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.UUID;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Streams files to and from striped objects. */
@RestController
class FilesController {
    private final Striper striper;

    FilesController(Striper striper) {
        this.striper = striper;
    }

    /** If the sender disconnects before the end, the upload removes its parts. */
    @PostMapping("/files")
    ResponseEntity<Void> upload(InputStream body) throws IOException {
        UUID id = UUID.randomUUID();
        striper.object(id.toString()).upload(body);
        return ResponseEntity.created(URI.create("/files/" + id)).build();
    }

    /** Files never change, so the size is still right when the download starts. */
    @GetMapping("/files/{id}")
    void download(@PathVariable UUID id, HttpServletResponse response) throws IOException {
        StripedObject file = striper.object(id.toString());
        response.setContentLengthLong(file.size());
        response.setContentType(MediaType.APPLICATION_OCTET_STREAM_VALUE);
        response.setHeader(HttpHeaders.CONTENT_DISPOSITION, "attachment");
        file.download(response.getOutputStream());
    }

    @DeleteMapping("/files/{id}")
    ResponseEntity<Void> delete(@PathVariable UUID id) {
        striper.object(id.toString()).remove();
        return ResponseEntity.noContent().build();
    }
}
