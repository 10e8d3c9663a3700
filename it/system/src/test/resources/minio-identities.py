"""Moves a MinIO with four drives by two commands, and sends the same requests to both servers with each identity.

usage: minio-identities.py standalone|server DIRECTORY-OF-MINIO-AND-MC DIRECTORY FIRST-OF-11-PORTS
MinioIdentitiesTest runs this. The variable BIN names the directory of Spirula's programs.
"""
import base64
import datetime
import hashlib
import hmac
import http.client
import json
import os
import re
import subprocess
import sys
import time
import urllib.parse

ROOT = 'rootkey'
BUCKETS = ['data', 'home', 'locked', 'public']
UNTIL = '2099-01-01T00:00:00Z'
TAGS = '<Tagging><TagSet><Tag><Key>team</Key><Value>red</Value></Tag></TagSet></Tagging>'
VERSIONING = '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>'
LIFECYCLE = ('<LifecycleConfiguration><Rule><ID>r</ID><Status>Enabled</Status><Filter><Prefix>x/</Prefix></Filter>'
             '<Expiration><Days>9</Days></Expiration></Rule></LifecycleConfiguration>')
RETENTION = f'<Retention><Mode>GOVERNANCE</Mode><RetainUntilDate>{UNTIL}</RetainUntilDate></Retention>'
GOVERNANCE = {'x-amz-object-lock-mode': 'GOVERNANCE', 'x-amz-object-lock-retain-until-date': UNTIL}


def secret(key):
    return key + '-secret'


class Server:
    """Signs and sends requests. An identity is an access key, or None for an anonymous client."""

    def __init__(self, port):
        self.host = f'127.0.0.1:{port}'

    def send(self, who, method, target, body='', headers=None):
        path, _, query = target.partition('?')
        pairs = sorted(urllib.parse.parse_qsl(query, keep_blank_values=True))
        query = urllib.parse.urlencode(pairs, quote_via=urllib.parse.quote)
        data = body.encode()
        all_headers = {'host': self.host, **(headers or {})}
        if data:
            all_headers['content-md5'] = base64.b64encode(hashlib.md5(data).digest()).decode()
        if who:
            sign(who, method, path, query, all_headers, data)
        connection = http.client.HTTPConnection(self.host, timeout=60)
        try:
            connection.request(method, path + ('?' + query if query else ''), data, all_headers)
            response = connection.getresponse()
            return response.status, response.read().decode('latin-1'), response.headers
        finally:
            connection.close()

    def root(self, *request):
        status, body, headers = self.send(ROOT, *request)
        assert status < 300, (self.host, request, status, body)
        return headers.get('x-amz-version-id') or body


def sign(who, method, path, query, headers, data):
    now = datetime.datetime.now(datetime.timezone.utc).strftime('%Y%m%dT%H%M%SZ')
    payload = hashlib.sha256(data).hexdigest()
    headers.update({'x-amz-date': now, 'x-amz-content-sha256': payload})
    names = ';'.join(sorted(headers))
    canonical = '\n'.join([method, path, query, *(f'{n}:{headers[n]}' for n in sorted(headers)), '', names, payload])
    scope = f'{now[:8]}/us-east-1/s3/aws4_request'
    key = ('AWS4' + secret(who)).encode()
    digest = hashlib.sha256(canonical.encode()).hexdigest()
    for part in [*scope.split('/'), f'AWS4-HMAC-SHA256\n{now}\n{scope}\n{digest}']:
        key = hmac.digest(key, part.encode(), 'sha256')
    headers['authorization'] = (
        f'AWS4-HMAC-SHA256 Credential={who}/{scope}, SignedHeaders={names}, Signature={key.hex()}')


def statement(effect, actions, resources, **more):
    """Returns a statement. A leading ! turns Action into NotAction, and Resource into NotResource."""
    def element(name, words, prefix):
        return {('Not' if words[0] == '!' else '') + name: [prefix + word for word in words.lstrip('!').split()]}
    return {'Effect': effect, **element('Action', actions, 's3:'),
            **element('Resource', resources, 'arn:aws:s3:::'), **more}


def policy(*statements):
    return json.dumps({'Version': '2012-10-17', 'Statement': statements})


def object_requests(server, who, bucket, prefix):
    """Yields the name and the outcome of requests for the objects below a prefix."""
    def ask(*request):
        return server.send(who, *request)[0]

    old, new = f'/{bucket}/{prefix}old.txt', f'/{bucket}/{prefix}new.txt'
    listing = server.root('GET', f'/{bucket}?versions&prefix={prefix}old.txt')
    imported = '?versionId=' + re.findall('<VersionId>(.*?)<', listing)[-1]
    for query in ['', imported, '?tagging', imported + '&tagging', '?acl']:
        yield 'get' + query.replace(imported, '?version'), ask('GET', old + query)
    yield 'head', ask('HEAD', old)
    yield 'get with a referer', ask('GET', old, '', {'referer': 'http://example.com/a'})
    yield 'get a missing key', ask('GET', old + '.missing')
    yield 'attributes', ask('GET', old + '?attributes', '', {'x-amz-object-attributes': 'ETag'})
    yield 'list', ask('GET', f'/{bucket}?list-type=2&prefix={prefix}&delimiter=/')
    yield 'list versions', ask('GET', f'/{bucket}?versions&prefix={prefix}&max-keys=5')
    yield 'put', ask('PUT', new, 'x')
    yield 'put with tags', ask('PUT', new, 'x', {'x-amz-tagging': 'team=red'})
    yield 'put with an ACL', ask('PUT', new + '.acl', 'x', {'x-amz-acl': 'public-read'})
    yield 'anonymous get after that', server.send(None, 'GET', new + '.acl')[0]
    yield 'copy', ask('PUT', new, '', {'x-amz-copy-source': old})
    yield 'copy a version', ask('PUT', new, '', {'x-amz-copy-source': old + imported})
    yield 'copy from data', ask('PUT', new, '', {'x-amz-copy-source': '/data/secret/old.txt'})

    def fresh(headers=None):
        version = server.root('PUT', new, 'x', headers)
        return version or 'null'

    yield 'tag a version', ask('PUT', f'{new}?tagging&versionId={fresh()}', TAGS)
    yield 'untag', ask('DELETE', new + '?tagging')
    yield 'delete a version', ask('DELETE', f'{new}?versionId={fresh()}')
    status, body, _ = server.send(who, 'POST', f'/{bucket}?delete', (
        f'<Delete><Object><Key>{prefix}new.txt</Key><VersionId>{fresh()}</VersionId></Object></Delete>'))
    yield 'delete several', 403 if '<Error>' in body else status
    yield 'delete', ask('DELETE', new)

    def upload_in(started):
        return new + '?uploadId=' + re.search('<UploadId>(.*?)<', started or server.root('POST', new + '?uploads'))[1]

    status, body, _ = server.send(who, 'POST', new + '?uploads')
    yield 'start an upload', status
    upload = upload_in(body if status == 200 else None)
    yield 'copy a part', ask('PUT', upload + '&partNumber=1', '', {'x-amz-copy-source': old})
    yield 'put a part', ask('PUT', upload + '&partNumber=1', 'x')
    yield 'list parts', ask('GET', upload)
    server.root('PUT', upload + '&partNumber=1', 'x')
    part = f'<Part><PartNumber>1</PartNumber><ETag>{hashlib.md5(b"x").hexdigest()}</ETag></Part>'
    yield 'complete', ask('POST', upload, f'<CompleteMultipartUpload>{part}</CompleteMultipartUpload>')
    yield 'abort', ask('DELETE', upload_in(None))
    if bucket == 'locked':
        yield 'put with a retention', ask('PUT', new, 'x', GOVERNANCE)
        yield 'set a retention', ask('PUT', f'{new}?retention&versionId={fresh()}', RETENTION)
        yield 'set a legal hold', ask('PUT', new + '?legal-hold', '<LegalHold><Status>ON</Status></LegalHold>')
        version = fresh({**GOVERNANCE, 'x-amz-object-lock-legal-hold': 'OFF'})
        yield 'get a retention', ask('GET', new + '?retention')
        yield 'get a legal hold', ask('GET', new + '?legal-hold')
        bypass = ask('DELETE', f'{new}?versionId={version}', '', {'x-amz-bypass-governance-retention': 'true'})
        yield 'bypass a retention', bypass


def bucket_requests(server, who, bucket):
    def ask(*request):
        return server.send(who, *request)[0]

    yield 'head', ask('HEAD', '/' + bucket)
    for query in ['', 'versions', 'uploads', 'location', 'versioning', 'policy', 'acl', 'object-lock', 'encryption',
                  'notification']:
        yield 'get ?' + query, ask('GET', f'/{bucket}?{query}')
    for query, body in [('tagging', TAGS), ('lifecycle', LIFECYCLE)]:
        yield 'put ?' + query, ask('PUT', f'/{bucket}?{query}', body) // 100  # The servers differ in 200 and 204.
        yield 'get ?' + query, ask('GET', f'/{bucket}?{query}')
        yield 'delete ?' + query, ask('DELETE', f'/{bucket}?{query}')
        server.root('DELETE', f'/{bucket}?{query}')
    yield 'put ?versioning', ask('PUT', f'/{bucket}?versioning', VERSIONING)
    status, body, _ = server.send(who, 'PUT', '/' + bucket)
    yield 'create again', (status, 'BucketAlreadyOwnedByYou' in body)


def service_requests(server, who):
    def ask(*request):
        return server.send(who, *request)[0]

    if who:  # The gateway shows anonymous clients an empty list, and tells them that a bucket is missing.
        status, body, _ = server.send(who, 'GET', '/')
        yield 'list buckets', (status, re.findall('<Name>(.*?)<', body))
        yield 'list a missing bucket', ask('GET', '/data-new')
    for name, headers in [('create', {'x-amz-acl': 'public-read'}),
                          ('create with locks', {'x-amz-bucket-object-lock-enabled': 'true'})]:
        yield name, ask('PUT', '/data-new', '', headers)
        server.send(ROOT, 'PUT', '/data-new', '', headers)
        yield name + ', then list', ask('GET', '/data-new')
        yield name + ', then list anonymously', server.send(None, 'GET', '/data-new')[0]
        opening = policy(statement('Allow', 'ListBucket', 'data-new', Principal={'AWS': ['*']}))
        yield name + ', then set a policy', ask('PUT', '/data-new?policy', opening)
        yield name + ', then delete', ask('DELETE', '/data-new')
        server.send(ROOT, 'DELETE', '/data-new')


PLACES = [('data', 'secret/'), ('home', 'anna/'), ('locked', ''), ('public', 'open/'), ('public', 'closed/')]


def outcomes(server, who):
    found = dict(service_requests(server, who))
    for bucket in BUCKETS:
        found.update((f'{bucket}: {name}', outcome) for name, outcome in bucket_requests(server, who, bucket))
    for bucket, prefix in PLACES:
        found.update((f'{bucket}/{prefix}: {name}', outcome)
                     for name, outcome in object_requests(server, who, bucket, prefix))
        server.root('DELETE', f'/{bucket}/{prefix}new.txt.acl')
    return found


class Move:
    """Both servers, with the same buckets and objects."""

    def __init__(self, kind, programs, port):
        self.programs, self.children = programs, []
        self.old, self.new = Server(port), Server(port + 1)
        os.environ.update(MINIO_ROOT_USER=ROOT, MINIO_ROOT_PASSWORD=secret(ROOT), MINIO_UPDATE='off',
                          MINIO_BROWSER='off', MINIO_CI_CD='1', MC_CONFIG_DIR='mc',
                          MC_HOST_old=f'http://{ROOT}:{secret(ROOT)}@{self.old.host}',
                          AWS_ACCESS_KEY_ID=ROOT, AWS_SECRET_ACCESS_KEY=secret(ROOT))
        self.start('minio', f'{programs}/minio', 'server', 'drive{1...4}', '--address', self.old.host,
                   '--certs-dir', 'certs')
        store = os.path.abspath('s3')
        if kind == 'standalone':
            self.start('spirula', os.environ['BIN'] + '/radosgw', '--standalone', store, '--rgw-frontends',
                       'beast endpoint=' + self.new.host)
            self.store = ['--standalone', store]
        else:
            self.start('spirula', os.environ['BIN'] + '/spirula', 'server', store, '--port', str(port + 1),
                       '--public-addr', '127.0.0.1')
            self.store = ['-c', store + '/ceph.conf']

    def start(self, name, *command):
        with open(name + '.log', 'w') as log:
            self.children.append(subprocess.Popen(command, stdout=log, stderr=log))

    def stop(self):
        for child in self.children:
            child.kill()
            child.wait()

    def fill(self):
        deadline = time.monotonic() + 240
        for server in [self.old, self.new]:
            while True:
                try:
                    server.root('GET', '/')
                    break
                except (OSError, AssertionError):
                    assert time.monotonic() < deadline and all(child.poll() is None for child in self.children)
                    time.sleep(1)
        for bucket in BUCKETS:
            locks = str(bucket == 'locked').lower()
            self.old.root('PUT', '/' + bucket, '', {'x-amz-bucket-object-lock-enabled': locks})
            self.old.root('PUT', f'/{bucket}?versioning', VERSIONING)
        for bucket, prefix in PLACES * 2:
            self.old.root('PUT', f'/{bucket}/{prefix}old.txt', 'x', {'x-amz-tagging': 'team=red' if prefix else 'a=b'})

    def mc(self, line, document=None):
        if document:
            with open('policy.json', 'w') as file:
                file.write(document)
        subprocess.run([self.programs + '/mc', 'admin', *line.split()], check=True, stdout=subprocess.DEVNULL,
                       timeout=120)

    def admin(self, *words):
        run = subprocess.run([os.environ['BIN'] + '/radosgw-admin', *self.store, *words], stdout=subprocess.PIPE,
                             stderr=subprocess.STDOUT, text=True, timeout=240)
        assert run.returncode == 0, run.stdout
        return run.stdout

    def import_identities(self, *options):
        if os.path.exists('iam.zip'):
            os.remove('iam.zip')
        self.mc('cluster iam export old --output iam.zip')
        return self.admin('iam', 'import', '--infile', 'iam.zip', *options)

    def import_buckets(self):
        return self.admin('bucket', 'import', '--url', 'http://' + self.old.host, '--uid', 'admin')

    def compare(self, who):
        """Returns MinIO's outcomes, and those that differ here."""
        old, new = outcomes(self.old, who), outcomes(self.new, who)
        return old, {name: (old[name], new[name]) for name in old if old[name] != new[name]}


EVERYONE = {'Principal': {'AWS': ['*']}}
POLICIES = {
    'homes': policy(
        statement('Allow', 'ListBucket', 'home', Condition={'StringLike': {'s3:prefix': ['', '${aws:username}/*']}}),
        statement('Allow', '*', 'home/${aws:username}/*')),
    'data-objects': policy(statement('Allow', '*', 'data/* data-*')),
    'no-secrets': policy(statement('Deny', 'GetObject DeleteObject', 'data/secret/*')),
    'keep-versions': policy(statement('Deny', 'DeleteObjectVersion BypassGovernanceRetention PutObjectTagging', '*')),
    'inverted': policy(statement('Allow', 'Put* List* GetObjectVersion', '!home/*'), statement('Allow', '*', '*.txt')),
    'red': policy(statement('Allow', 'GetObject GetObjectTagging', '*',
                            Condition={'StringEquals': {'s3:ExistingObjectTag/team': ['red']}})),
    'by-type': policy(statement('Allow', 'GetObject', '*',
                                Condition={'StringEquals': {'aws:principaltype': ['User']}})),
    'readonly': policy(statement('Allow', 'GetObject ListBucket GetBucketLocation', 'l*')),  # a changed built-in
}
USERS = {
    'anna': 'homes', 'admin': 'consoleAdmin', 'reader': 'readonly red', 'writer': 'writeonly', 'doctor': 'diagnostics',
    'member': '', 'keeper': 'readwrite keep-versions', 'inverse': 'inverted', 'disabled': 'readwrite',
    'frozen': 'readwrite', 'typed': 'by-type',
}
NARROW = policy(statement('Allow', 'GetObject PutObject ListBucket', 'data/* home/*'))
SERVICE_ACCOUNTS = {
    'of-anna': ('anna', None), 'of-member': ('member', NARROW), 'of-root': (ROOT, None),
    'of-root-narrow': (ROOT, NARROW),
    'of-disabled': ('disabled', None), 'switched-off': ('keeper', None),
}
WITHOUT_RIGHTS = {'doctor', 'disabled', 'frozen', 'of-disabled', 'switched-off'}


def create_identities(move):
    for name, document in POLICIES.items():
        move.old.root('PUT', '/minio/admin/v3/add-canned-policy?name=' + name, document)
    for name, policies in USERS.items():
        move.mc(f'user add old {name} {secret(name)}')
        if policies:
            move.mc(f'policy attach old {policies} --user {name}')
    for group, member, policies in [('staff', 'member', 'data-objects no-secrets'), ('former', 'frozen', 'homes')]:
        move.mc(f'group add old {group} {member}')
        move.mc(f'policy attach old {policies} --group {group}')
    for name, (parent, document) in SERVICE_ACCOUNTS.items():
        expiry = datetime.date.today() + datetime.timedelta(days=30)
        limit = ' --policy policy.json' if document else f' --expiry {expiry}'
        move.mc(f'user svcacct add old {parent} --access-key {name} --secret-key {secret(name)}{limit}', document)
    for line in ['group disable old former', 'user disable old disabled', 'user svcacct disable old switched-off']:
        move.mc(line)
    move.old.root('PUT', '/locked?policy', policy(statement('Allow', 'PutObjectRetention', 'locked/*', **EVERYONE)))
    move.old.root('PUT', '/public?policy', policy(
        statement('Allow', 'GetObject ListBucket DeleteObject', 'public public/*', **EVERYONE),
        statement('Deny', 'GetObject DeleteObject', 'public/closed/*', **EVERYONE),
        statement('Allow', 'PutObject', 'public/*', Principal={'AWS': ['arn:aws:iam:::user/doctor']})))


def check(move, identities):
    move.fill()
    create_identities(move)
    assert 'dry run' in move.import_identities('--dry-run') and move.new.send('anna', 'GET', '/')[0] == 403
    listed = move.import_identities()
    print(listed, move.import_buckets())
    assert re.search('WARNING: policy consoleAdmin: .*admin:', listed) and 'aws:principaltype' in listed
    assert 'nothing to change' in move.import_identities()

    wrong = []
    for who in identities:
        old, different = move.compare(who)
        allowed = [name for name, outcome in old.items() if outcome in (200, 204) and 'anonym' not in name]
        print(f'{who}: {len(old)} requests, {len(allowed)} allowed, {len(different)} different')
        assert bool(allowed) != (who in WITHOUT_RIGHTS), (who, allowed)
        # The command has listed this user's policy. So the user may have less, but never more.
        wrong += [(who, name, pair) for name, pair in different.items() if who != 'typed' or pair[1] != 403]
    assert not wrong, '\n'.join(map(str, wrong))

    # A service account follows its parent, whose rights follow a further import, and changes made here.
    move.mc('policy detach old no-secrets --group staff')
    move.import_identities()
    assert move.new.send('of-member', 'GET', '/data/secret/old.txt')[0] == 200
    assert not move.compare('of-member')[1]
    move.new.root('POST', '/', 'Action=RemoveUserFromGroup&GroupName=staff&UserName=member',
                  {'content-type': 'application/x-www-form-urlencoded'})
    assert move.new.send('of-member', 'GET', '/data/secret/old.txt')[0] == 403


if __name__ == '__main__':
    os.chdir(sys.argv[3])
    both = Move(sys.argv[1], sys.argv[2], int(sys.argv[4]))
    try:
        check(both, [None, *USERS, *SERVICE_ACCOUNTS] if sys.argv[1] == 'standalone' else [None, 'anna', 'of-member'])
    finally:
        both.stop()
