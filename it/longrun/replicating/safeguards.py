old_source=refusals=encryption=None
