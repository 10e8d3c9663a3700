users:
  app:
    keys: [{access_key: app, secret_key: from-the-resource}]
