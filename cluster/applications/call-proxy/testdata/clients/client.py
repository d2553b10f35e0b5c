# Usage: LIBRARY PORT. Makes one call for each line of JSON, and prints its first value or its error.
import asyncio, itertools, json, re, sys

library, port = sys.argv[1], int(sys.argv[2])
login = dict(host="127.0.0.1", port=port, user="app", password="hunter7399999")


def with_cursor(connection, **options):
    def call(sql, *values):
        cursor = connection.cursor()
        cursor.execute(sql.replace("?", "%s"), values or None, **options)
        return (cursor.fetchall() or [[None]])[0][0] if cursor.description else None
    return call


def with_collection(client):
    notes, session = client.app.notes, None
    def call(verb, key=None, body=None):
        nonlocal session
        if verb == "BEGIN":
            session = client.start_session()
            session.start_transaction()
        if verb == "COMMIT":
            ended, session = session, None
            ended.commit_transaction()
        if verb == "insert":
            notes.insert_one({"_id": key, "body": body}, session=session)
        if verb == "update":
            notes.update_one({"_id": key}, {"$set": {"body": body}}, session=session)
        if verb == "find":
            return (notes.find_one({"_id": key}, {"_id": 0}, session=session) or {}).get("body")
    return call


def connect():
    module = __import__(library)
    if library.startswith("psycopg"):
        connection = module.connect(**login)
        connection.autocommit = True
        return with_cursor(connection, **({"prepare": True} if library == "psycopg" else {}))
    if library == "pymysql":
        return with_cursor(module.connect(**login, database="app", autocommit=True))
    if library == "asyncpg":
        run = asyncio.new_event_loop().run_until_complete
        connection = run(module.connect(**login))
        def call(sql, *values):
            numbers = itertools.count(1)
            return run(connection.fetchval(re.sub(r"\?", lambda _: f"${next(numbers)}", sql), *values))
        return call
    if library == "pymongo":
        return with_collection(module.MongoClient(f"mongodb://app:{login['password']}@127.0.0.1:{port}/app?directConnection=true"))
    if library == "redis":
        return module.Redis(host="127.0.0.1", port=port, decode_responses=True).execute_command
    session = module.Session()
    session.trust_env = False
    def call(method, path, body=None):
        response = session.request(method, f"http://127.0.0.1:{port}{path}", data=body)
        response.raise_for_status()
        return response.text or None
    return call


call = connect()
for line in sys.stdin:
    try:
        print(json.dumps({"value": call(*json.loads(line))}), flush=True)
    except Exception as error:
        print(json.dumps({"error": repr(error)}), flush=True)
