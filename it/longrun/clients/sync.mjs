// Copies between a directory and a bucket with the AWS SDK for JavaScript: node sync.mjs up|down BUCKET DIRECTORY
import { DeleteObjectCommand, GetObjectCommand, PutObjectCommand, S3Client } from "@aws-sdk/client-s3";
import { paginateListObjectsV2 } from "@aws-sdk/client-s3";
import { Upload } from "@aws-sdk/lib-storage";
import fs from "node:fs";
import path from "node:path";
import { pipeline } from "node:stream/promises";

const [direction, Bucket, directory] = process.argv.slice(2);
const client = new S3Client({ forcePathStyle: true });
const sizes = new Map();
for await (const page of paginateListObjectsV2({ client }, { Bucket })) {
  page.Contents?.forEach((object) => sizes.set(object.Key, object.Size));
}
if (direction === "down") {
  for (const Key of sizes.keys()) {
    const file = path.join(directory, Key);
    fs.mkdirSync(path.dirname(file), { recursive: true });
    await pipeline((await client.send(new GetObjectCommand({ Bucket, Key }))).Body, fs.createWriteStream(file));
  }
} else {
  for (const Key of fs.readdirSync(directory, { recursive: true })) {
    const stat = fs.statSync(path.join(directory, Key));
    if (stat.isFile() && stat.size !== sizes.get(Key)) {
      const params = { Bucket, Key, Body: fs.createReadStream(path.join(directory, Key)) };
      await (stat.size > 8 << 20 ? new Upload({ client, params }).done() : client.send(new PutObjectCommand(params)));
    }
    sizes.delete(Key);
  }
  for (const Key of sizes.keys()) {
    await client.send(new DeleteObjectCommand({ Bucket, Key }));
  }
}
