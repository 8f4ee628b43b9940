"""A project in Git whose author adds the `accept` entries that the commands print."""
import json
import re
import subprocess

STEPS = [("check", "--git", "HEAD"), ("lint", "--git", "HEAD"), ("push", "--dry-run")]


def approval_in(text):
    """Returns the flags that approve all findings which a refusal has printed."""
    return [f"--accept={change}" for change in re.findall(r'(?:--accept |change = ")([0-9a-f_]{10,})', text)]


def approved(run, *words):
    """Runs a command that must be refused, and then again with the approval that it offers. Returns the refusal."""
    refused = run(*words)
    refusal = refused.stdout + refused.stderr
    assert refused.returncode == 3, refusal
    again = run(*words, *approval_in(refusal))
    assert again.returncode == 0, again.stdout + again.stderr
    return refusal


def insisting(run, *words):
    """Runs a command, and approves what it refuses. Returns what the run that passes has printed."""
    done = run(*words)
    if done.returncode == 3:
        done = run(*words, *approval_in(done.stdout + done.stderr))
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout + done.stderr


def entries(done):
    return list(dict.fromkeys(re.findall(r'\{file = [^{}\n]*reason = ""\}', done.stdout)))


class Project:
    def __init__(self, run, folder, files, settings=""):
        self.run, self.folder, self.settings, self.entries = run, folder, settings, []
        self.must("rules", "add", "--preset", "evolution-lint")
        self.git("init", "--template=", "-b", "main")
        self.write(files)
        self.accept([])
        self.merge()

    def git(self, *words):
        identity = ["-c", "user.name=a", "-c", "user.email=a@example.com", "-c", "maintenance.auto=false"]
        subprocess.run(["git", *identity, *words], cwd=self.folder, check=True, capture_output=True)

    def must(self, *words):
        done = self.run(*words)
        assert done.returncode == 0, (words, done.stdout + done.stderr)
        return done

    def refusal(self, *words):
        done = self.run(*words)
        assert done.returncode == 3, (words, done.stdout + done.stderr)
        return done

    def write(self, files):
        for name, text in files.items():
            (self.folder / name).parent.mkdir(exist_ok=True)
            (self.folder / name).write_text(text if isinstance(text, str) else json.dumps(text, indent=1))

    def accept(self, printed):
        self.entries += [entry.replace('reason = ""', 'reason = "Intended"') for entry in printed]
        production = '[environments.production]\ncontext = "production"'
        self.write({"registrar.toml": f"accept = [{', '.join(self.entries)}]\n{self.settings}\n{production}\n"})

    def merge(self):
        self.git("add", "--all")
        self.git("commit", "--allow-empty", "-m", "Change")
        return self.must("push")
