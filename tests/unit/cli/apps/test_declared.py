"""What a project declares or reads, in any language: processes, variables and folders. Nothing of it gets lost."""

import json
import random
import string

import pytest
import yaml

from tandem_cli.scaffold.apps.tables import table
from tests.support.projects import write
from tests.unit.cli.apps.conftest import FLASK, SERVER, locked, npm, result_of

PYTHON = {"app.py": FLASK} | locked("flask", "gunicorn")
NODE = {"server.js": SERVER} | npm()
IMAGE = {"Dockerfile": "FROM ruby\nEXPOSE 80", "Gemfile": ""}
SITE = {"index.html": ""} | npm("vite", scripts={"build": "vite build"})


@pytest.mark.parametrize("line_end", ["\n", "\r\n"])
def test_a_procfile(read, line_end):
    lines = [
        "\ufeffweb: python upgrade.py; gunicorn shop.wsgi --log-file - --timeout 300",
        "# old: nothing",
        "release: ./manage.py seed && python manage.py compilemessages",
        "celery_worker: QUEUE=mail celery -A shop worker",
        "celery_beat: celery -A shop beat",
    ]
    found = read(PYTHON, {"Procfile": line_end.join(lines)}).asks()
    found.has(wsgi="shop.wsgi:application", requests={"idle_timeout": "300s"})
    found.has(database={"migrate": ["sh", "-c", "python upgrade.py && ./manage.py seed"]})
    found.has(build={"commands": [["python", "manage.py", "compilemessages"]]})
    worker = {
        "part_of": "my-shop",
        "command": ["celery", "-A", "shop", "worker"],
        "environment": {"QUEUE": "mail"},
    }
    assert found.entries["my-shop-celery-worker"] == worker
    assert found.entries["my-shop-celery-beat"]["run_on"] == "one_host"
    assert "--log-file" in found.notes


@pytest.mark.parametrize(
    ("line", "command", "todos"),
    [
        ("gunicorn app:app -c own.py -b 0.0.0.0:8000", "gunicorn app:app -c own.py -b 127.0.0.1:${PORT}", ()),
        ("gunicorn -k gevent app:app", "gunicorn -k gevent app:app --bind 127.0.0.1:${PORT}", ()),
        (
            "sh setup.sh && gunicorn app:app",
            "sh -c sh setup.sh && exec gunicorn app:app --bind 127.0.0.1:${PORT}",
            (),
        ),
        (
            "gunicorn app:app -b 0.0.0.0:80 --proxy-allow-from 10.0.0.0/8",
            "gunicorn app:app -b 127.0.0.1:${PORT} --proxy-allow-from 10.0.0.0/8",
            (),
        ),
        ("bash plain.sh", "", ()),
        ("flask run", "", ()),
        ("make run", "", ("make run",)),
    ],
)
def test_the_web_line(read, line, command, todos):
    scripts = {
        "setup.sh": "echo $PORT > ~/port",
        "plain.sh": "#!/bin/sh\nset -e\n\nexec gunicorn \\\n app:app\n",
    }
    found = read(PYTHON, scripts, {"Procfile": f"web: {line}"}).asks(*todos)
    assert (" ".join(found.keys.get("command", ())), found.keys.get("wsgi")) == (
        command,
        None if command else "app:app",
    )


def test_the_files_of_dokku(read):
    about = {
        "name": "shop",
        "scripts": {"dokku": {"predeploy": "python seed.py"}},
        "cron": [
            {"command": "python bills.py", "schedule": "0 3 * * *"},
            {"command": "a", "schedule": "often"},
        ],
        "env": {
            "COLOR": {"value": "{{ red }}"},
            "PEPPER": {"generator": "secret"},
            "API": {"description": ""},
        },
    }
    found = read(PYTHON, {"app.json": json.dumps(about), "Aptfile": "ffmpeg\nnginx\n"})
    found.has(packages=["ffmpeg"], database={"migrate": ["python", "seed.py"]}, secrets=["pepper"])
    found.asks("cron.1.command, cron.1.schedule", "Aptfile is not translated: nginx", "its example has API")
    assert "COLOR: !unsafe" in found.text
    assert found.entries["my-shop-cron"]["schedule"] == "*-*-* 03:00:00"


def test_a_generated_secret_gets_no_name_of_the_platform(read):
    about = {"env": {"REDIS_PASSWORD": {"generator": "secret"}}}
    read(NODE, {"app.json": json.dumps(about)}).has(secrets=["own_redis_password"])


def test_an_upgrade_of_pip_is_no_migration(read):
    build = {"buildCommand": "pip install --upgrade pip && pip install -r requirements.txt"}
    read(PYTHON, {"render.yaml": json.dumps({"services": [build]})}).has(database=None, build=None).asks()


def test_a_site_does_not_hide_a_server_in_its_procfile(read):
    read({"index.html": "", "Procfile": "web: python3 -m http.server $PORT"}).has(static=True).asks()
    read({"Procfile": "web: ./server"}).asks("Procfile is not translated: web")


@pytest.mark.parametrize(
    ("route", "health"), [("/healthz", "/healthz"), ("/health/ready", None), ("/a", "tcp")]
)
def test_a_page_for_health_checks(read, route, health):
    read(NODE, {"a.js": f"app.get('{route}', answer)"}).has(health=health)


def test_of_two_platforms_the_first_counts(read):
    other = {"deploy": {"startCommand": "node server.js", "preDeployCommand": "node b.js"}}
    found = read(
        NODE, {"Procfile": "web: node server.js\nrelease: node a.js", "railway.json": json.dumps(other)}
    )
    found.has(database={"migrate": ["node", "a.js"]}).asks(
        "railway.json is not translated: deploy.preDeployCommand"
    )


def test_a_site_keeps_the_fallback_and_names_other_redirects(read):
    netlify = "[[redirects]]\nfrom = '/*'\nto = '/index.html'\n"
    read(SITE, {"netlify.toml": netlify, "public/_redirects": "/*  /index.html 200\n"}).asks()
    read({"netlify.toml": netlify + "[[redirects]]\nto = '/new'"}).asks("redirects.1.to")


def test_the_file_of_fly(read):
    text = "app = 'a'\n[env]\nPORT = 8080\nMODE = 'a'\n[processes]\napp = 'node a.js'\njobs = 'node b.js'\n"
    found = read(NODE, {"fly.toml": text + "[[mounts]]\ndestination = '/data'"}).asks()
    found.has(command=["node", "a.js"], volumes=["/srv/my-shop/data:/data:rw,backup"])
    assert (found.keys["environment"]["MODE"], found.entries["my-shop-jobs"]["same_user"]) == ("a", True)


@pytest.mark.parametrize(
    ("code", "value"),
    [
        ("process.env.SESSION_SECRET || 'cat'", "${secret:session_secret}"),
        ("const { JWT_SECRET } = process.env", "${secret:jwt_secret}"),
        ("env('MY_SHOP_SECRET_KEY')", "${secret:my_shop_secret_key}"),
        ("process.env.NEXT_PUBLIC_SITE_URL ?? 'http://localhost:3000'", "https://shop.example.org"),
        (
            "env('APP_URL', 'http://localhost'); env('APP_URL', 'http://localhost')",
            "https://shop.example.org",
        ),
        ("config.get('UPLOAD_DIR')", "/data/upload"),
    ],
)
def test_variables_that_get_a_value(read, code, value):
    assert list(read(NODE, {"a.ts": code}).asks().keys["environment"].values()) == ["production", value]


@pytest.mark.parametrize(
    "files",
    [
        {"a.ts": "process.env.STRIPE_SECRET!"},
        {"a.ts": "process.env.STRIPE_SECRET || 'public'"},
        {"a.ts": "if (!env.STRIPE_SECRET) throw Error()"},
        {"a.ts": "z.object({\n  STRIPE_SECRET: z.string(),\n  COLOR: z.string().optional(),\n})"},
        {"a.js": "({\n  COLOR: Joi.string(),\n  STRIPE_SECRET: Joi.string().required(),\n})"},
        {"a.ts": "import { STRIPE_SECRET } from '$env/static/private'"},
        {".env.example": "STRIPE_SECRET=\nCOLOR=red", "a.ts": "process.env.COLOR || 'red'"},
        {"a.py": "os.environ['STRIPE_SECRET']\ndef f():\n    os.environ['COLOR']"},
        {"a.py": "STRIPE_SECRET = os.getenv('STRIPE_SECRET')\nif not STRIPE_SECRET:\n    raise Exception"},
        {"a.py": "class S(BaseSettings):\n    stripe_secret: str\n    color: int = 1"},
        {"a.rb": "ENV.fetch('STRIPE_SECRET')\nENV.fetch('COLOR') { 'red' }"},
    ],
)
def test_variables_that_only_the_user_knows(read, files):
    found = read(NODE, files).has(secrets=None).asks("STRIPE_SECRET")
    assert "COLOR" not in found.text


def test_the_variables_of_another_database_stay(read):
    code = FLASK + "[os.getenv('DB_HOST'), os.getenv('ERP_DB_HOST'), os.getenv('ERP_DB_PASSWORD')]"
    read(locked("psycopg"), {"app.py": code}).has(environment={"DB_HOST": "${database:host}"})


def test_uploads_need_a_volume(read):
    read(NODE, npm("multer"), {"a.js": "multer({dest: 'uploads/'})"}).has(volumes=None).asks("uploads")
    read({".gitignore": "uploads/\ndata\n"}).has(volumes=["/srv/my-shop/uploads:uploads:rw,backup"]).asks()


def test_each_key_says_where_it_comes_from(read):
    found = read(PYTHON, {"Procfile": "web: gunicorn app:app\nclock: A=b python a.py\nrelease: python b.py"})
    assert all("  # " in line or line.endswith(":") for line in found.text.splitlines()[2:])


def word(chance):
    return "".join(chance.choices(string.ascii_lowercase, k=chance.randint(6, 9)))


def with_key(chance, name):
    """Return the file of a platform, with an unknown key at some depth."""
    file = chance.choice([one for one in table("platforms")["files"] if "." in one])
    place = chance.choice([[], ["deploy"], ["build"], ["scripts", "dokku"]])
    value = {name: word(chance)}
    for key in reversed(place):
        value = {key: value}
    return {file: f"{'.'.join([*place, name])} = 1" if file.endswith(".toml") else json.dumps(value)}


ADDITIONS = [
    lambda chance, name: {"Procfile": f"{name}: {word(chance)} --{word(chance)}"},
    lambda chance, name: {"Procfile": f"{chance.choice(['web', 'release'])}: {name} {word(chance)}"},
    lambda chance, name: {"Procfile": f"a: b\na: {name}"},
    lambda chance, name: {"Procfile": f"{name} without a colon"},
    lambda chance, name: {"more.js": f"process.env.{name.upper()}"},
    lambda chance, name: {"more.py": f"os.getenv('{name.upper()}', 1)"},
    lambda chance, name: {".env.example": f"{name.upper()}={word(chance)}"},
    lambda chance, name: {"Aptfile": name},
    *[with_key] * 4,
]


@pytest.mark.parametrize("base", [PYTHON, NODE, IMAGE, SITE])
def test_whatever_is_added_is_used_or_named(tmp_path, base):
    chance = random.Random(str(base))
    for number, addition in enumerate(ADDITIONS * 2):
        files = addition(chance, name := word(chance))
        found = result_of(write(tmp_path / f"a{number}", base | files), tmp_path)
        is_named = name in f"{found.text}{found.notes}".lower()
        assert is_named or (base is SITE and "Procfile is not translated" in found.text), files


@pytest.mark.parametrize("file", table("platforms")["files"])
def test_any_content_of_these_files_is_read(tmp_path, file):
    chance, keys = (
        random.Random(file),
        ["env", "cron", "0", "command", "processes", "web", "root", "services"],
    )

    def value(depth):
        inner = [value(depth - 1) for _ in range(2 * bool(depth))]
        return chance.choice(
            [None, 1, "", "a '", inner, dict(zip(chance.choices(keys, k=2), inner, strict=False))]
        )

    for text in ("{", "\0", json.dumps(value(3)), yaml.safe_dump({key: value(2) for key in keys})):
        assert result_of(write(tmp_path / "shop", NODE | {file: text}), tmp_path).keys["node"] == 20
